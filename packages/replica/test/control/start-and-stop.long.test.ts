import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { expect } from "chai";
import { loadCluster } from "../../src/cluster/directory.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { startReplica, watchStart } from "../../src/control/start-and-stop.ts";
import { takeLock } from "../../src/processes/lock.ts";
import {
  LocalProcessFile,
  type ReplayProgress,
  refuseOtherResults,
  replicaProcess,
  whyStopped,
} from "../../src/processes/process-file.ts";
import { Folders } from "../support/folders.ts";

const moduleNamed = (name: string) => JSON.stringify(new URL(`../../src/${name}.ts`, import.meta.url).href);

describe("startReplica", () => {
  const folders = new Folders();
  let dir: string;
  let paths: ClusterPaths;

  beforeEach(async () => {
    dir = folders.make();
    paths = new ClusterPaths(dir);
    await createCluster({ dir, faults: 1, service: "kv", basePort: null });
  });
  afterEach(() => folders.remove());

  /** Runs `body` in place of replica 2. In `body`, `own` is the replica's process file. */
  function start(body: string, options: Partial<Parameters<typeof startReplica>[0]> = {}) {
    const script = join(dir, "replica.mjs");
    writeFileSync(
      script,
      `import { LocalProcessFile } from ${moduleNamed("processes/process-file")};
      import { reportStart } from ${moduleNamed("control/start-and-stop")};
      const wait = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
      const own = new LocalProcessFile(${JSON.stringify(paths.process(2))});
      ${body}`,
    );
    return startReplica({ dir, id: 2, command: [script], ...options });
  }

  const failure = (starting: Promise<unknown>) =>
    starting.then(
      () => {
        throw new Error("it started");
      },
      (error: unknown) => {
        expect(error).to.be.instanceOf(ClusterError);
        return (error as ClusterError).message;
      },
    );

  it("reports an error if the replica does not exist", async () => {
    expect(await failure(start("", { id: 6 }))).to.equal("replica 6 does not exist; this cluster has replicas 0 to 3");
    expect(existsSync(paths.replica(6))).to.equal(false);
  });

  it("keeps waiting as long as a replay makes progress", async () => {
    // This process plays the replica, and makes progress after each of the first four polls. Two polls without progress end the wait.
    mkdirSync(paths.replica(2), { recursive: true });
    new LocalProcessFile(paths.process(2));
    const file = JSON.parse(readFileSync(paths.process(2), "utf8"));
    const report = (replayed: number) =>
      writeFileSync(paths.process(2), JSON.stringify({ ...file, phase: { kind: "starting", replayed, records: 8 } }));
    const seen: number[] = [];
    const onReplay = ({ replayed }: ReplayProgress) => {
      seen.push(replayed);
      if (replayed < 4) report(replayed + 1);
    };
    report(0);
    const watched = watchStart({ dir, id: 2, command: [], stalledAfterMs: 500, onReplay }, new AbortController().signal);
    expect(await watched.catch(String)).to.contain("it made no progress for 0.5 s");
    expect(seen).to.deep.equal([0, 1, 2, 3, 4]);
  });

  it("kills a replica that makes no progress while starting", async () => {
    expect(await failure(start("wait(60_000);", { stalledAfterMs: 500 }))).to.match(
      /^replica 2 did not start: it made no progress for 0\.5 s; try again with: bft restart 2/,
    );
    expect(replicaProcess(dir, 2)).to.equal(null);
  });

  it("reports which signal killed a starting replica", async () => {
    const message = await failure(start('process.kill(process.pid, "SIGSEGV"); wait(60_000);'));
    expect(message).to.match(/^replica 2 did not start: its process ended \(SIGSEGV\); see .*replica\.log$/);
  });

  it("kills the process if the caller aborts the start", async () => {
    const giveUp = new AbortController();
    const starting = start("for (const _ of own.reporting(new Array(1000).fill(new Uint8Array(1)), 1000)) wait(100);", {
      signal: giveUp.signal,
      onReplay: () => giveUp.abort(),
    });
    expect(await failure(starting)).to.equal("replica 2 did not start: the start was aborted");
    expect(replicaProcess(dir, 2)).to.equal(null);
  });

  it("does not start a second process while the replica is still starting", async () => {
    const giveUp = new AbortController();
    let second: Promise<string> | null = null;
    const starting = start("for (const _ of own.reporting(new Array(1000).fill(new Uint8Array(1)), 1000)) wait(100);", {
      signal: giveUp.signal,
      onReplay: () => {
        expect(replicaProcess(dir, 2)?.state).to.equal("starting");
        second ??= failure(startReplica({ dir, id: 2, command: ["-e", ""] })).finally(() => giveUp.abort());
      },
    });
    await failure(starting);
    expect(await second).to.match(/^replica 2 is already running/);
  });

  it("does not start a replica beside one that executes some operations differently", async () => {
    const path = paths.process(1);
    const { pid, started } = takeLock(path)?.holder ?? {};
    // The previous release wrote this.
    writeFileSync(path, JSON.stringify({ pid, started, phase: { kind: "serving" } }));
    expect(await failure(start(""))).to.match(/^replica 1 still runs another version of bft.*; restart all replicas: bft down/);
    rmSync(path);
  });

  it("refuses to run the user's code with another version of Node.js than the other replicas", async () => {
    new LocalProcessFile(paths.process(1)).serves();
    const file = readFileSync(paths.process(1), "utf8");
    writeFileSync(paths.process(1), file.replace(process.version, "v18.0.0"));
    const config = { ...(await loadCluster(dir)), module: { digest: "", sources: [] } };
    const refused = /^replica 1 still runs Node\.js v18\.0\.0, with which your code .*; restart all replicas: bft down/;
    expect(() => refuseOtherResults(dir, 2, config)).to.throw(ClusterError, refused);
    writeFileSync(paths.process(1), file.replace(/Unicode [\d.]+/, "Unicode 3.0"));
    expect(() => refuseOtherResults(dir, 2, config), "another Unicode").to.throw(ClusterError, "can give other results");
    refuseOtherResults(dir, 2, { ...config, module: null });
    refuseOtherResults(dir, 1, config);
  });

  it("records why a replica failed to start", async () => {
    await failure(start('own.failed("its disk is full"); await reportStart({ failure: "its disk is full" });'));
    expect(whyStopped(dir, 2)).to.equal("its disk is full");
    expect(whyStopped(dir, 1)).to.equal(null);
  });
});
