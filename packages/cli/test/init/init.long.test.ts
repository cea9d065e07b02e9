import { execFile } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { sameEntries, treeOf } from "@bft/core";
import { createHostFolders, loadCluster, writeBackup } from "@bft/replica";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { DEFAULT_LIMITS, DEFAULT_TIMEOUTS } from "../../../replica/src/cluster/config.ts";
import { initialState } from "../../../replica/src/cluster/service.ts";
import Init from "../../src/commands/init.ts";
import { hostsOf, startCommands } from "../../src/init/hosts.ts";
import { refusal } from "../support/refusal.ts";

const bin = inProject("packages", "cli", "bin", "bft.js");

describe("bft init", () => {
  it("says how to copy a folder to a host, whatever its address", () => {
    const commands = hostsOf("node1,[fd00::1]", 7000).map(({ host, folder }) => startCommands(host, folder)[0]);
    expect(commands).to.deep.equal(["scp -r node1 node1:bft", "scp -r fd00--1 '[fd00::1]:bft'"]);
  });

  let home: string;
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), "bft-init-"));
  });
  afterEach(() => rmSync(home, { recursive: true }));

  it("gives each host only its own key, and the operator those of itself and the clients", async () => {
    const dir = join(home, "cluster");
    await createHostFolders({ dir, service: "kv", hosts: hostsOf("a,b,c:7001,[fd00::1],", 7000) });
    expect(readdirSync(home)).to.deep.equal(["cluster"]);
    expect(readdirSync(dir).sort()).to.deep.equal(["a", "b", "c", "fd00--1", "operator"]);
    expect(readdirSync(join(dir, "b", "keys"))).to.deep.equal([".gitignore", "replica-1.json"]);
    const operators = readdirSync(join(dir, "operator", "keys"));
    expect(operators).to.have.lengthOf(34).and.to.include.members(["operator.json", "client-0.json", "client-31.json"]);
    const config = await loadCluster(join(dir, "operator"));
    for (const host of ["a", "b", "c", "fd00--1"]) expect(await loadCluster(join(dir, host))).to.deep.equal(config);
    expect(config).to.deep.include({ faults: 1, encryption: "tls" });
    expect(config.replicas.map(({ host, port }) => [host, port])).to.deep.equal([
      ["a", 7000],
      ["b", 7000],
      ["c", 7001],
      ["fd00::1", 7000],
    ]);
  });

  it("names folders after the hosts, and adds the port where that is not enough", () => {
    expect(hostsOf("Operator,a:1,a:2,10.0.0.1,::2", 7000).map(({ folder }) => folder)).to.deep.equal([
      "operator-7000",
      "a-1",
      "a-2",
      "10.0.0.1",
      "2",
    ]);
  });

  for (const [hosts, ...words] of [
    ["a,b,c", "PBFT needs 4 hosts to tolerate a faulty replica (f = 1), not 3"],
    ["a,b,c,d", "PBFT needs 7 hosts to tolerate 2 faulty replicas (f = 2), not 4", "--f", "2"],
    ["a,b,c,d", "there is no service bnak", "--service", "bnak"],
    ["a,a,b,c", "a:7000 is listed twice; give each replica on a host its own port, such as a:7000,a:7001"],
    ["a,b,c,localhost", "the other hosts cannot reach localhost"],
    ["a,b,c,0.0.0.0", "0.0.0.0 is not the address of a host"],
    ["a,b,c,me@d", '"me@d" is not an address; write something like node1, node1:7000 or [fd00::1]:7000'],
    ["a,b,c,10.0.0.256", '"10.0.0.256" is not an address'],
    ["a,b,c,d:70000", "port 70000 does not exist"],
    ["a,b,a-1:1,a:1,a:2", "two hosts would get the folder a-1"],
  ] as const)
    it(`rejects --hosts ${[hosts, ...words.slice(1)].join(" ")}, and writes nothing`, async () => {
      const { message } = await refusal(Init, "--hosts", hosts, "--dir", join(home, "cluster"), ...words.slice(1));
      expect(message).to.include(words[0]);
      expect(readdirSync(home)).to.deep.equal([]);
    });

  it("continues with the data, the settings and the service of a backup", async () => {
    const file = join(home, "a.backup");
    const digest = "ab".repeat(32);
    const module = { digest, sources: [{ path: "../votes.js", digest }] };
    const code = "export default () => 1;";
    const settings = {
      protocol: "raft",
      reads: "ordered",
      durability: "buffered",
      trace: "off",
      auth: "none",
      crypto: "native",
    } as const;
    const limits = { ...DEFAULT_LIMITS, clientWindow: 32 };
    const state = treeOf([["s/x", "1"]]);
    await writeBackup(file, {
      settings: { ...settings, service: "votes", module, faults: 1, clients: 40, timeouts: DEFAULT_TIMEOUTS, limits },
      serviceCode: code,
      protocolCode: null,
      state,
    });
    const dir = join(home, "cluster");
    expect((await refusal(Init, "--hosts", "a,b,c", "--dir", dir, "--backup", file, "--protocol", "pbft")).message).to.include(
      "--backup",
    );
    const { stdout } = await promisify(execFile)(process.execPath, [
      bin,
      "init",
      "--hosts",
      "a,b,c,d,e",
      "--dir",
      dir,
      "--backup",
      file,
    ]);
    const said = stdout.split("\n");
    const { clusterId } = await loadCluster(join(dir, "operator"));
    const place = `bft-${clusterId.slice(0, 6)}`;
    expect(said, "the hosts can still have the folder bft of the old cluster").to.include.members([
      `  scp -r ${join(dir, "a")} a:${place}`,
      `  ssh -t a bft run --dir ${place}`,
    ]);
    for (const host of ["a", "e", "operator"]) {
      const config = await loadCluster(join(dir, host));
      expect(config).to.deep.include({ ...settings, auth: "signatures", service: "votes", faults: 2, limits });
      expect(config.clients).to.have.lengthOf(40);
      expect(sameEntries(initialState(join(dir, host), config), state)).to.equal(true);
      expect(readFileSync(join(dir, host, "service.js"), "utf8")).to.equal(code);
    }
  });

  it("leaves the permissions of the surrounding folder alone", async () => {
    chmodSync(home, 0o755);
    await createHostFolders({ dir: join(home, "cluster"), service: "kv", hosts: hostsOf("a,b,c,d", 7000) });
    expect([home, join(home, "cluster")].map((path) => statSync(path).mode & 0o777)).to.deep.equal([0o755, 0o700]);
  });

  it("never writes into a folder that exists", async () => {
    const { code, message } = await refusal(Init, "--hosts", "a,b,c,d", "--dir", home);
    expect(code).to.equal("cluster-exists");
    expect(message).to.include("already exists; choose the name of a new folder with --dir");
    expect(existsSync(join(home, "operator"))).to.equal(false);
  });
});
