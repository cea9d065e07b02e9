import { once } from "node:events";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeFolder } from "@bft/basics/files";
import { NEVER_VOTED } from "@bft/core";
import { ClusterPaths, createCluster, createHostFolders, loadCluster, lockHolder, takeLock } from "@bft/replica";
import { expect } from "chai";
import { writeSuperblock } from "../../../replica/src/disk/superblock.ts";
import Run from "../../src/commands/run.ts";
import Up from "../../src/commands/up.ts";
import { hostsOf } from "../../src/init/hosts.ts";
import { refusal } from "../support/refusal.ts";

describe("bft run", () => {
  let home: string;
  let host: string;
  before(async () => {
    home = mkdtempSync(join(tmpdir(), "bft-run-"));
    await createHostFolders({ dir: join(home, "cluster"), service: "kv", hosts: hostsOf("a,b,c,d", 7000) });
    host = join(home, "cluster", "b");
  });
  after(() => rmSync(home, { recursive: true }));

  const refused = async (words: string, ...argv: readonly string[]) =>
    expect((await refusal(Run, "--dir", host, ...argv)).message).to.include(words);

  it("refuses addresses that make no sense", async () => {
    await refused('--listen: "here/there" is not an address', "--listen", "here/there");
    await refused('--peer: "node3" names no replica and address; write something like 2=node3:7000', "--peer", "node3");
    await refused("replica 7 does not exist; this cluster has replicas 0 to 3", "--peer", "7=node3");
    await refused("replica 1 is the one that you start here", "--peer", "1=node3");
    await refused("other hosts can reach 0.0.0.0, so a token is needed", "--metrics", "0.0.0.0:9464");
    await refused('"0.0.0.0" has no port', "--metrics", "0.0.0.0");
  });

  it("refuses a folder without exactly one replica's key, and says what to do there", async () => {
    const operator = join(home, "cluster", "operator");
    expect((await refusal(Run, "--dir", operator)).message).to.match(
      /is the folder of the operator; use bft run in the folder of a host$/,
    );
    expect((await refusal(Run, "--dir", home)).message).to.match(
      /there is no cluster in .*; name the folder of this host, from bft init/,
    );
    const local = join(home, "local");
    await createCluster({ dir: local, faults: 1, service: "kv", basePort: null });
    expect((await refusal(Run, "--dir", local)).message).to.include(
      "has the keys of 4 replicas; start them together with: bft up --dir ",
    );
  });

  it("asks for the key again if it was lost, and says that a replica was removed only if its record proves that", async () => {
    const keyless = new ClusterPaths(join(home, "cluster", "c"));
    rmSync(keyless.replicaKey(2));
    const isLost = async () =>
      expect((await refusal(Run, "--dir", keyless.dir)).message).to.match(/there is no replica's key in .*; copy it again/);
    await isLost();
    const config = { ...(await loadCluster(keyless.dir)), earlier: ["ab".repeat(16)] };
    writeFileSync(keyless.config, JSON.stringify(config));
    await isLost();
    makeFolder(keyless.replica(2));
    writeSuperblock(keyless.replica(2), { ...NEVER_VOTED, key: "cd".repeat(32) });
    await isLost();
    writeSuperblock(keyless.replica(2), NEVER_VOTED);
    const removed = await refusal(Run, "--dir", keyless.dir);
    expect(removed.message).to.include("has been removed from the cluster").and.not.include("delete");
    // Otherwise, systemd would start it forever.
    expect(removed).to.include({ code: "no-replica", exitCode: 2 });
    writeFileSync(keyless.copiedState(2), "");
    await isLost();
  });

  it("starts no older replica if the folder of a new one was copied into its own, as scp does", async () => {
    const next = join(home, "next");
    await createHostFolders({ dir: next, service: "kv", hosts: hostsOf("a,b,c,d", 7000) });
    const older = join(home, "older");
    cpSync(host, older, { recursive: true });
    cpSync(join(next, "b"), join(older, "b"), { recursive: true });
    const { message, exitCode } = await refusal(Run, "--dir", older);
    expect(message).to.include(`to start the new one: bft run --dir ${join(older, "b")}`);
    expect(exitCode, "systemd does not try again").to.equal(2);
  });

  it("refuses a second process of the same replica", async () => {
    const path = new ClusterPaths(host).process(1);
    const lock = takeLock(path, { phase: { kind: "serving" } });
    expect(lockHolder(path)?.pid).to.equal(process.pid);
    await refused(`replica 1 is already running from ${host}, as process ${process.pid}`);
    lock?.release();
  });

  it("says why it cannot listen", async () => {
    const other = createServer();
    await once(other.listen(0, "127.0.0.1"), "listening");
    const { port } = other.address() as AddressInfo;
    const busy = await refusal(Run, "--dir", join(home, "cluster", "a"), "--listen", `127.0.0.1:${port}`);
    other.close();
    expect(busy.message).to.equal(`cannot listen on 127.0.0.1:${port}: another process already uses this port; stop it first`);
    // Nobody has an address of this range (RFC 5737).
    const foreign = await refusal(Run, "--dir", join(home, "cluster", "d"), "--listen", "192.0.2.1");
    expect(foreign.message).to.equal("cannot listen on 192.0.2.1:7000: this host does not have that address");
  });

  it("bft up refuses such folders even with --fresh, because they can have the only copy of a key", async () => {
    const { config, copyOf } = new ClusterPaths(host);
    const whole = readFileSync(config);
    for (const text of [whole, "{"]) {
      for (const path of [config, copyOf(config)]) writeFileSync(path, text);
      for (const more of [[], ["--fresh"]]) {
        const { message } = await refusal(Up, "--dir", host, ...more);
        expect(message).to.include("runs on several hosts; start the replica of this host with: bft run --dir ");
      }
    }
    expect((await refusal(Run, "--dir", host)).message).to.match(
      /cluster\.json is not valid .*; correct it, or copy cluster\.json again from the folder of another host$/,
    );
    expect(readFileSync(new ClusterPaths(host).replicaKey(1), "utf8")).to.include("seed");
  });
});
