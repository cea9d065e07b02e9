import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "@bft/core";
import { ClusterClient, loadCluster } from "@bft/replica";
import { type Cluster, type ClusterError, connect } from "bft-cli/client";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";
import { onFreePorts, RELEASES } from "../support/releases.ts";

const fateOf = (call: Promise<unknown>) => call.catch(({ code, mayHaveExecuted }: ClusterError) => `${code} ${mayHaveExecuted}`);

describe("a request that outlives its call", function () {
  this.timeout(4 * PATIENCE_MS);
  let lab: Lab;
  let cluster: Cluster;

  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    await cluster.close();
    await lab.close();
  });

  async function start(...flags: readonly string[]): Promise<void> {
    await lab.ok("up", "--detach", ...flags);
    cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
    await cluster.submitAll(["get x"]);
  }

  /** Aborts the call once its request is on the way. */
  async function abortLate(operation: string, call = cluster.submit): Promise<unknown> {
    const aborting = new AbortController();
    const fate = fateOf(call(operation, { signal: aborting.signal }));
    await until("the request is sent", () =>
      readFileSync(join(lab.cluster, "history", "client-0.jsonl"), "utf8").includes(operation),
    );
    aborting.abort();
    return fate;
  }

  it("executes at most once, and bft check holds, whatever happens to the cluster meanwhile", async () => {
    const code = readFileSync(join(RELEASES, "3", "modules", "votes.js"), "utf8");
    writeFileSync(join(lab.dir, "votes.js"), code);
    writeFileSync(join(lab.dir, "next.js"), code.replaceAll(" has ", " now has "));
    await start("--protocol", "raft", "--service", "./votes.js");
    const fates: Promise<unknown>[] = [];
    function call(): void {
      const options = [{ timeoutMs: 1 }, { timeoutMs: 1 }, { signal: AbortSignal.timeout(1) }, { timeoutMs: 1 }, {}];
      fates.push(fateOf(cluster.submit(`vote n${fates.length}`, options[fates.length % options.length])));
    }
    for (const command of ["replace 2", "service upgrade ./next.js", "restart all", "grow --f 2"]) {
      const load = setInterval(() => range(2).forEach(call), 20);
      await lab.ok(...command.split(" ")).finally(() => clearInterval(load));
      await Promise.all(fates);
      await lab.ok("check", "--within", "45s");
    }
    const told = (await Promise.all(fates)).map(String);
    const votes = await Promise.all(told.map((_, i) => cluster.submit(`result n${i}`)));
    for (const [i, fate] of told.entries())
      expect(Number(votes[i]), fate).to.be.within(fate.includes(" has ") ? 1 : 0, fate.endsWith("false") ? 0 : 1);
    expect(told.filter((fate, i) => fate.endsWith("true") && votes[i] === "1")).to.not.be.empty;
    await lab.ok("check", "--dir", join(lab.cluster, "earlier", "1"));
  });

  it("follows a cluster that comes back with other ports and settings", async () => {
    await start("--reads", "fast");
    await lab.down();
    expect(await abortLate("incr n 1")).to.equal("aborted true");
    expect(await abortLate("get y", cluster.read)).to.equal("aborted false");
    expect(await abortLate("incr m 1", cluster.read), "a read that writes").to.equal("aborted true");
    await onFreePorts(join(lab.cluster, "cluster.json"));
    await lab.ok("up", "--detach", "--reads", "ordered");
    for (const key of ["n", "m"]) await until("the request has executed", async () => (await cluster.read(`get ${key}`)) === "1");
    await lab.ok("check", "--within", "45s");
  });

  it("doesn't bring its client's old settings into the next cluster", async () => {
    await start("--protocol", "raft");
    await using client = await ClusterClient.open(lab.cluster);
    const { clusterId } = client.config;
    await lab.down();
    await lab.ok("up", "--detach", "--clients", "40");
    await lab.ok("replace", "2");
    expect((await client.nextCluster(clusterId, PATIENCE_MS)).clients).to.have.length(40);
    expect((await loadCluster(lab.cluster)).clients).to.have.length(40);
  });

  it("doesn't hide from the next call that a backup was restored", async () => {
    await start("--protocol", "raft");
    await lab.ok("backup", "saved");
    await lab.down();
    expect(await abortLate("set x 1")).to.equal("aborted true");
    rmSync(lab.cluster, { recursive: true });
    await lab.ok("restore", "saved", "--detach");
    expect(await fateOf(cluster.submit("get x"))).to.equal("replaced false");
    expect(await cluster.submit("get x")).to.equal(null);
    await lab.ok("check", "--within", "45s");
  });

  it("doesn't make two calls fail, if the first one finds the new cluster", async () => {
    await start("--protocol", "raft");
    await lab.down();
    expect(await abortLate("set x 1")).to.equal("aborted true");
    const next = join(lab.dir, "next");
    await lab.create({ dir: next });
    // Nothing is awaited from here to the call, so the client's timer can't find the new cluster first.
    rmSync(lab.cluster, { recursive: true });
    renameSync(next, lab.cluster);
    expect(await fateOf(cluster.submit("get x"))).to.equal("replaced false");
    const [value] = await Promise.all([fateOf(cluster.submit("get x")), lab.up()]);
    expect(value).to.equal(null);
  });
});
