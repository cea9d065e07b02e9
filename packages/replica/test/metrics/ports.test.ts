import { createServer, type Server } from "node:net";
import { expect } from "chai";
import { type ClusterConfig, metricsUrl, parseClusterConfig } from "../../src/cluster/config.ts";
import { changeCluster, loadCluster } from "../../src/cluster/directory.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { freePorts } from "../../src/ports.ts";
import { Folders } from "../support/folders.ts";

const problemOf = async (promise: Promise<unknown>) => promise.then(String, (error: Error) => error.message);

function metricsPorts(config: ClusterConfig): readonly number[] {
  return config.replicas.map(({ id }) => Number(new URL(metricsUrl(config, id) ?? "").port));
}

describe("ports for metrics", () => {
  const folders = new Folders();
  let dir: string;
  let config: ClusterConfig;

  before(async () => {
    dir = folders.make();
    config = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
  });
  after(() => folders.remove());

  it("are not used by default", () => {
    expect(config.metrics).to.equal(null);
    expect([config.metrics, metricsUrl(config, 0)]).to.deep.equal([null, null]);
    const { metrics: _, ...before } = config;
    expect(parseClusterConfig(before)).to.deep.equal(config);
  });

  it("are free and consecutive", async () => {
    const { metrics } = await changeCluster(dir, { metrics: "auto" });
    const basePort = metrics?.basePort ?? 0;
    const loaded = await loadCluster(dir);
    expect(metricsPorts(loaded)).to.deep.equal([basePort, basePort + 1, basePort + 2, basePort + 3]);
    expect(metricsUrl(loaded, 3)).to.equal(`http://127.0.0.1:${basePort + 3}/metrics`);
    const own = config.replicas.map(({ port }) => port);
    expect(metricsPorts(loaded).filter((port) => own.includes(port))).to.deep.equal([]);
    expect((await changeCluster(dir, { metrics: "off" })).metrics).to.equal(null);
  });

  it("must be valid and different from the message ports", async () => {
    const shared = config.replicas[2]?.port ?? 0;
    const why = `port ${shared} cannot serve both a replica's messages and its metrics; choose other ports with`;
    expect(await problemOf(changeCluster(dir, { metrics: shared }))).to.equal(`${why} --metrics`);
    expect(parseClusterConfig({ ...config, metrics: { basePort: shared } })).to.deep.equal({
      problem: `metrics: replica 2 already uses port ${shared} for messages`,
    });
    const { metrics } = await changeCluster(dir, { metrics: "auto" });
    expect(await problemOf(changeCluster(dir, { basePort: metrics?.basePort ?? 0 }))).to.match(
      /both.*choose other ports with --port$/,
    );
    expect(await problemOf(changeCluster(dir, { metrics: 65_534 }))).to.match(/^ports 65534 to 65537 do not exist/);
    expect(parseClusterConfig({ ...config, metrics: { basePort: 65_534 } })).to.deep.equal({
      problem: "metrics: port 65537 does not exist",
    });
    expect(await loadCluster(dir), "the configuration has not changed").to.deep.equal({ ...config, metrics });
  });

  it("must not be in use by another program", async () => {
    const [basePort = 0] = await freePorts(4);
    const busy = await listening(basePort + 1);
    try {
      expect(await problemOf(changeCluster(dir, { metrics: basePort }))).to.equal(
        `port ${basePort + 1} is in use by another program; use --metrics auto to get free ports`,
      );
    } finally {
      busy.close();
    }
  });
});

describe("freePorts", () => {
  // The search binds each port that is not taken for a moment, and these tests need ports that nobody has reserved.
  // So they use the range that test/support/hooks.ts gives to no worker.
  const setting = process.env["BFT_PORTS"] ?? "";
  const [first, last] = [29_080, 31_999];
  const middle = (first + last + 1) / 2;
  const allPorts = Array.from({ length: 17_000 }, (_, i) => 15_000 + i);
  const isNarrow = (port: number) => port >= first && port < first + 100 && port % 30 !== 0;

  beforeEach(() => {
    process.env["BFT_PORTS"] = `${first}-${last}`;
  });
  afterEach(() => {
    process.env["BFT_PORTS"] = setting;
  });

  it("stays within BFT_PORTS, even if that range has no port to spare", async () => {
    process.env["BFT_PORTS"] = `${first}-${first + 99}`;
    const ports = await freePorts(4);
    for (const port of ports) expect(port).to.be.within(first, first + 99);
    process.env["BFT_PORTS"] = `${ports[0]}-${ports[3]}`;
    for (let i = 0; i < 10; i++) expect(await freePorts(4)).to.deep.equal(ports);
    expect(await freePorts(5).catch(({ code }) => code)).to.equal("port-busy");
  });

  for (const wrong of ["20000", "21000-20000", "80-90", "31000-32000"])
    it(`refuses BFT_PORTS=${wrong}`, async () => {
      process.env["BFT_PORTS"] = wrong;
      expect(await freePorts(1).catch(({ code }) => code)).to.equal("refused");
    });

  it("avoids ports close to those in use", async () => {
    const taken = allPorts.filter((port) => !isNarrow(port) && port <= first + 100);
    for (let i = 0; i < 5; i++) {
      const ports = await freePorts(4, taken);
      expect(taken.filter((other) => ports.some((port) => Math.abs(other - port) <= 16))).to.deep.equal([]);
    }
  });

  it("returns ports close to those in use if necessary", async () => {
    expect(
      await freePorts(
        4,
        allPorts.filter((port) => !isNarrow(port)),
      ),
    ).to.have.length(4);
  });

  for (const count of [200, 4])
    it(`avoids ${count} ports that it has just returned, even if nothing listens there yet`, async () => {
      const [base = 0] = await freePorts(count);
      // Only the ports around the first ones are left, and a range far from them, with room for other tests too.
      const [from, to] = base < middle ? [base + count + 80, last] : [first, base - 80];
      const taken = allPorts.filter((port) => (port < base - 16 || port >= base + count + 16) && (port < from || port >= to));
      for (let i = 0; i < 10; i++) expect((await freePorts(1, taken))[0]).to.be.within(from, to);
    });
});

function listening(port: number): Promise<Server> {
  const server = createServer();
  return new Promise((resolve, reject) => {
    server.once("error", reject).listen(port, "127.0.0.1", () => resolve(server));
  });
}
