import { mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ClusterPaths, loadCluster, readBackup, restoreBackup, signalReplica, takeBackup } from "@bft/replica";
import { connect } from "bft-cli/client";
import { expect } from "chai";
import type { CheckReport } from "../support/check-report.ts";
import { isAlive, Lab, PATIENCE_MS, until } from "../support/lab.ts";

describe("bft backup and bft restore", () => {
  let lab: Lab;
  /** The restored cluster. */
  let next: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
    next = await Lab.open();
  });
  afterEach(async () => {
    await lab.close();
    await next.close();
  });

  it("move the data of a running cluster to new code", async () => {
    await lab.ok("new", "service", "votes");
    await lab.ok("up", "--detach", "--protocol", "raft", "--service", "./votes.js");
    await lab.submit("vote ann", "vote ann");
    const file = join(lab.dir, "votes.backup");
    await lab.ok("backup", file);
    await lab.value("vote ann");

    const source = join(lab.dir, "votes.js");
    writeFileSync(source, readFileSync(source, "utf8").replace(" has ", " now has "));
    await next.ok("restore", file, "--detach", "--service", source);
    expect(await next.value("result ann")).to.equal("2");
    expect(await next.value("vote ann")).to.equal("ann now has 3");
    expect(await lab.value("result ann"), "the old cluster is still there").to.equal("3");
    const { checks } = JSON.parse((await next.run("check", "--json")).stdout) as CheckReport;
    expect(checks.filter(({ verdict }) => verdict !== "holds")).to.deep.equal([]);

    // After a change of the members, the logs from before still begin with the restored state.
    await next.ok("replace", "1");
    await next.down();
    await next.ok("up", "--detach");
    expect(await next.value("vote ann")).to.equal("ann now has 4");
  });

  it("need only one replica that can write the data", async () => {
    await lab.ok("up", "--detach", "--protocol", "raft");
    await lab.value("set x 1");
    const folders = [0, 1, 2].map((id) => new ClusterPaths(lab.cluster).heldState(id));
    for (const whole of folders) {
      const broken = folders.filter((folder) => folder !== whole);
      for (const folder of broken) mkdirSync(folder);
      await takeBackup(lab.cluster);
      for (const folder of broken) rmdirSync(folder);
    }
  });

  it("let connected programs continue after one error", async () => {
    await lab.up();
    const program = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
    const other = await connect({ dir: lab.cluster });
    try {
      await program.submit("set x 1");
      // A paused replica must not delay the backup.
      signalReplica(lab.cluster, 3, "SIGSTOP");
      const backup = await takeBackup(lab.cluster);
      await program.submit("set x 2");
      const following = (await program.executed())[Symbol.asyncIterator]();
      const missed = following.next().catch((error: unknown) => error);
      await lab.down();
      renameSync(lab.cluster, join(lab.dir, "old"));
      await restoreBackup(backup, { dir: lab.cluster, basePort: null });
      await lab.up();
      const errors = await Promise.all([1, 2].map(() => program.submit("get x").catch((error: unknown) => error)));
      for (const error of errors) expect(error).to.include({ code: "replaced", mayHaveExecuted: false });
      expect(await program.submit("get x")).to.equal("1");
      expect(await missed).to.include({ code: "missed" });
      // The identities of both programs must stay different.
      await other.submit("get x").catch(() => undefined);
      expect(await Promise.all([program.submit("set y 1"), other.submit("set z 1")])).to.deep.equal(["ok", "ok"]);
    } finally {
      await program.close();
      await other.close();
    }
  });

  it("keep everything except keys, even if the cluster is stopped", async () => {
    await lab.up();
    const results = await lab.submit("set x 1", "set grün ä€");
    await lab.down();
    const file = join(lab.dir, "x.backup");
    await lab.ok("backup", file);
    await until("all replicas have ended", () => lab.pids().every((pid) => !isAlive(pid)));
    const backup = readFileSync(file, "latin1");
    for (const name of readdirSync(join(lab.cluster, "keys")).filter((each) => each !== ".gitignore")) {
      const { seed } = JSON.parse(readFileSync(join(lab.cluster, "keys", name), "utf8")) as { readonly seed: string };
      expect(seed).to.match(/^[0-9a-f]{64}$/);
      expect(backup).to.not.include(seed);
    }

    const config = await restoreBackup(readBackup(file), { dir: next.cluster, basePort: null });
    expect(config.clusterId).to.not.equal((await loadCluster(lab.cluster)).clusterId);
    await next.up();
    const { results: read, timestamp } = await next.submit("get x", "get grün");
    expect(read.map(({ value }) => value)).to.deep.equal(["1", "ä€"]);
    expect(timestamp, "the session follows the earlier one").to.be.above(results.timestamp);
  });
});
