import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { epochOf, NEEDED_RELEASE, type Superblock } from "@bft/core";
import {
  type ClusterConfig,
  ClusterTrace,
  changeCluster,
  convertFormat2,
  keptLiars,
  loadCluster,
  orderChange,
  planChange,
  readBackup,
  readSuperblock,
  restoreBackup,
  showsLieBefore,
} from "@bft/replica";
import { expect } from "chai";
import { SegmentedLog } from "../../packages/replica/src/disk/segmented-log.ts";
import { writeSuperblock } from "../../packages/replica/src/disk/superblock.ts";
import type { CheckReport } from "../support/check-report.ts";
import { Lab, until } from "../support/lab.ts";
import { OneProcess } from "../support/one-process.ts";
import { matrix } from "../support/profile.ts";
import { onFreePorts, RELEASES, unpack } from "../support/releases.ts";

/** In these clusters, a client also submitted "incr n 41", which was not an operation at that time. */
const FORMAT_2 = { "get key-1": "value-1", "get key-160": "value-160", "get grün": "ä€", "get n": null, "set late-1 2": "ok" };

/** In these clusters, a replica lost its disk and has joined again. */
const JOINED = { "get k1": "v1", "get k20": "v20", "get late-8": "8", "incr n 1": "42" };

/** Most names begin with the commit of their release: 8798 is 0.4.0, e946 is 0.5.0, 74cc is 0.6.0, f8cd is 0.7.0, d4f8 is 0.8.0, f817 is 0.9.0, and 115a is 0.14.0. */
const KV = { "get grün": "ä€", ...numbered(200) };

/**
 * In these clusters of 0.4.0, a liar told these lies of packages/sim/test/releases/forms.ts, each during a few writes.
 * The last replica was down all the time.
 */
const LIES_TOLD = { "3/8798-hotstuff-lies": 2, "3/8798-minimmit-lies": 1, "3/8798-page-lies": 0, "3/8798-tendermint-lies": 1 };
const LIES = [
  ...["missing-certificate", "many-requests", "long-batch", "certificate-in-vote", "surplus-votes"],
  ...["large-vote", "unused-batch", "spaces", "other-order", "extra-field"],
];

/**
 * `test/releases/<format>/clusters` contains clusters that earlier releases left behind, packed with `tar czf <name>.tgz .bft`. For
 * each of them, this lists the results of some operations. Add clusters for each new release.
 */
const CLUSTERS: Readonly<Record<string, Readonly<Record<string, string | null>>>> = {
  "2/multipaxos-kv": FORMAT_2,
  "2/pbft-kv": FORMAT_2,
  "2/raft-kv": FORMAT_2,
  "2/raft-votes": { "result ann": "2", "vote bob": "bob has 2" },
  // Its logs have the record `appending-step`, a transaction after WATCH, and an idempotency key with a time.
  "3/115a-hotstuff-gateway": { "get x": "watched", "get paid": "1", "incr n 1": "21" },
  "3/115a-votes": { "result ann": "4", "vote ann": "ann now has 5" },
  "3/74cc-bullshark-kv": KV,
  "3/74cc-bullshark-lie": { "incr b 1": "4", ...KV },
  // A copy of Mysticeti, with the stakes 3,2,2,2.
  "3/74cc-dag": KV,
  "3/74cc-hotstuff-kv": KV,
  "3/74cc-lie-traced": { "get a": "1", "incr b 1": "4" },
  "3/74cc-minimmit": KV,
  "3/74cc-multipaxos-kv": KV,
  "3/74cc-mysticeti-kv": KV,
  "3/74cc-mysticeti-lie": { "incr b 1": "4", ...KV },
  "3/74cc-page": KV,
  "3/74cc-paxos": KV,
  "3/74cc-pbft-kv": KV,
  "3/74cc-pbft-macs": KV,
  "3/74cc-pbft-members": { "get after-replace": "1", "get after-grow": "1", ...KV },
  "3/74cc-raft-kv": KV,
  "3/74cc-simplex": KV,
  // Tendermint, with the stakes 4,3,2,1.
  "3/74cc-stakes": KV,
  "3/74cc-tendermint-kv": KV,
  "3/74cc-votes": { "result ann": "4", "vote ann": "ann now has 5" },
  "3/8798-hotstuff-kv": KV,
  "3/8798-lie-traced": { "get a": "1", "incr b 1": "4" },
  "3/8798-minimmit": KV,
  "3/8798-multipaxos-kv": KV,
  "3/8798-page": KV,
  "3/8798-paxos": KV,
  "3/8798-pbft-kv": KV,
  "3/8798-pbft-macs": KV,
  "3/8798-pbft-members": { "get after-replace": "1", "get after-grow": "1", ...KV },
  "3/8798-raft-kv": KV,
  "3/8798-tendermint-kv": KV,
  "3/8798-votes": { "result ann": "4", "vote ann": "ann now has 5" },
  "3/e946-hotstuff-kv": KV,
  // A liar added a field to its votes under 0.4.0. Under 0.5.0, the cluster then gave no answer.
  "3/e946-hotstuff-stranded": { "get k4": "v4", "set b 2": "ok" },
  "3/e946-lie-traced": { "get a": "1", "incr b 1": "4" },
  "3/e946-minimmit": KV,
  "3/e946-multipaxos-kv": KV,
  "3/e946-page": KV,
  "3/e946-paxos": KV,
  "3/e946-pbft-kv": KV,
  "3/e946-pbft-macs": KV,
  "3/e946-pbft-members": { "get after-replace": "1", "get after-grow": "1", ...KV },
  "3/e946-raft-kv": KV,
  "3/e946-simplex": KV,
  "3/e946-tendermint-kv": KV,
  "3/e946-votes": { "result ann": "4", "vote ann": "ann now has 5" },
  "3/f817-two-paths": KV,
  "3/f8cd-bullshark-kv": KV,
  "3/f8cd-bullshark-lie": { "incr b 1": "4", ...KV },
  // A copy of Mysticeti, with the stakes 3,2,2,2.
  "3/f8cd-dag": KV,
  "3/f8cd-hotstuff-kv": KV,
  "3/f8cd-lie-traced": { "get a": "1", "incr b 1": "4" },
  "3/f8cd-minimmit": KV,
  "3/f8cd-multipaxos-kv": KV,
  "3/f8cd-mysticeti-kv": KV,
  "3/f8cd-mysticeti-lie": { "incr b 1": "4", ...KV },
  "3/f8cd-page": KV,
  "3/f8cd-paxos": KV,
  "3/f8cd-pbft-kv": KV,
  "3/f8cd-pbft-macs": KV,
  "3/f8cd-pbft-members": { "get after-replace": "1", "get after-grow": "1", ...KV },
  "3/f8cd-raft-kv": KV,
  "3/f8cd-simplex": KV,
  // Tendermint, with the stakes 4,3,2,1.
  "3/f8cd-stakes": KV,
  "3/f8cd-tendermint-kv": KV,
  "3/f8cd-votes": { "result ann": "4", "vote ann": "ann now has 5" },
  "3/hotstuff-kv": { "get grün": "äö", ...numbered(200) },
  "3/multipaxos-joined": JOINED,
  "3/multipaxos-kv": { "get grün": "ä€", ...numbered(200) },
  "3/multipaxos-lost-disk": numbered(20),
  "3/own": { "get grün": "ä€", ...numbered(200) },
  "3/pbft-bank": { "balance ann": "3", "balance bob": "3", "transfer ann bob 1": "2" },
  "3/pbft-checkpoints": { "get key-7": "7".repeat(4_000), "get late-4": "4", "set late-5 5": "ok" },
  "3/pbft-joined": JOINED,
  "3/pbft-lie": { "get a": "1", "incr b 1": "4" },
  "3/pbft-lost-disk": numbered(20),
  "3/pbft-members": { "get after-replace": "1", "get after-grow": "1", ...numbered(200) },
  "3/pbft-replaced-service": { "show apple": "14", "buy apple": "two: 15" },
  "3/pbft-votes": { "result ann": "3", "vote ann": "ann has 4" },
  "3/raft-joined": JOINED,
  "3/raft-kv": { "get grün": "ä€", ...numbered(200) },
  "3/raft-lost-disk": numbered(20),
  "3/tendermint-kv": { "get grün": "äö", ...numbered(200) },
};

/** CI opens each cluster of format 2, and the oldest cluster of each kind in format 3. Of 0.7.0, it opens those with stakes, and of 0.14.0 all. */
function isInCi(name: string): boolean {
  const kind = name.replace(/^3\/(?:[\da-f]{4}-)?/, "");
  const oldest = ["", "8798-", "e946-", "74cc-", "f8cd-", "f817-"]
    .map((release) => `3/${release}${kind}`)
    .find((each) => each in CLUSTERS);
  return [oldest ?? name, "3/f8cd-stakes", "3/f8cd-dag", "3/115a-votes"].includes(name);
}

/** Many clusters contain the keys k1, k2, … with the values v1, v2, …, and the number 41. */
function numbered(last: number): Readonly<Record<string, string>> {
  return { "get k1": "v1", [`get k${last}`]: `v${last}`, "incr n 1": "42" };
}

describe("a cluster of an earlier release", () => {
  let lab: Lab;
  let replicas: OneProcess;

  before(() => {
    replicas = new OneProcess();
  });
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    await replicas.stop();
    await lab.close();
  });
  after(() => replicas.close());

  for (const [name, inputs, instance] of [
    ["3/d4f8-phase-king", "1 1 1 1", 3],
    ["3/d4f8-own-classic", "1", 2],
  ] as const)
    it(`goes on with the next instance of its classic (${name})`, async () => {
      unpack(lab.dir, name);
      await onFreePorts(join(lab.cluster, "cluster.json"));
      await lab.ok("up", "--detach");
      // On a busy machine, a message can miss its round, so the outputs can vary.
      const { stdout } = await lab.run("submit", inputs, "--json");
      expect(JSON.parse(stdout)).to.include({ instance });
    });

  for (const [name, results] of matrix(Object.entries(CLUSTERS), ([name]) => isInCi(name)))
    it(`keeps its data and its clients' sessions (${name})`, async () => {
      unpack(lab.dir, name);
      await convertFormat2(lab.cluster);
      await replicas.run({ dir: lab.cluster, replicas: await onFreePorts(join(lab.cluster, "cluster.json")) });
      const outcome = await lab.submit(...Object.keys(results));
      expect(outcome.results.map(({ value }) => value)).to.deep.equal(Object.values(results));
      expect(outcome.timestamp, "the session follows the earlier ones").to.be.above(lastTimestamp(outcome.timestamp));
      expect(readdirSync(lab.cluster, { recursive: true }).join("\n"), "unreadable files").to.not.match(/damaged-/);
    });

  for (const [name, liar] of Object.entries(LIES_TOLD))
    it(`goes on without its liar, which never announces an upgrade (${name})`, async () => {
      unpack(lab.dir, name);
      const count = await onFreePorts(join(lab.cluster, "cluster.json"));
      await replicas.run({ dir: lab.cluster, replicas: count, down: liar });
      const { results } = await lab.submit(...LIES.slice(0, 5).map((lie) => `get ${lie}`));
      const more = await lab.submit(...LIES.slice(5).map((lie) => `get ${lie}`));
      expect([...results, ...more.results].map(({ value }) => value)).to.deep.equal(LIES.map(() => "3"));
      await lab.converge([count - 1], more.seq);
      const isNamed = async () => `${(await lab.status(count - 1)).machine.notUpgraded}` === `${liar}`;
      await until("all other replicas have announced their upgrade", isNamed);
    });

  for (const name of ["2/pbft-kv", "3/raft-lost-disk", "3/hotstuff-kv"])
    it(`can change its members after bft up (${name})`, async () => {
      unpack(lab.dir, name);
      await convertFormat2(lab.cluster);
      const count = await onFreePorts(join(lab.cluster, "cluster.json"));
      const change = { kind: "replace", replicas: [count - 1] } as const;
      const plan = async () =>
        planChange(lab.cluster, await loadCluster(lab.cluster), change, { leader: null, up: [...Array(count).keys()] });
      // A conversion from the first release already makes a key for the operator.
      if (name.startsWith("3/")) expect(await plan().catch(String)).to.match(/from an earlier release of bft; first restart it/);
      const cluster = await changeCluster(lab.cluster, {});
      await replicas.run({ dir: lab.cluster, replicas: count });
      const next = await orderChange(lab.cluster, cluster, await plan());
      expect(next.earlier).to.deep.equal([cluster.clusterId]);
      const results = CLUSTERS[name] ?? {};
      expect((await lab.submit(...Object.keys(results))).results.map(({ value }) => value)).to.deep.equal(Object.values(results));
    });

  for (const folder of readdirSync(join(RELEASES, "3", "folders")))
    it(`continues in a folder that it shares with the user's files, which --fresh keeps (${folder})`, async () => {
      execFileSync("tar", ["xzf", join(RELEASES, "3", "folders", folder), "-C", lab.dir]);
      const notes = readFileSync(join(lab.dir, "notes.txt"));
      await onFreePorts(join(lab.dir, "cluster.json"));
      lab.env["BFT_DIR"] = ".";
      const valueAfter = async (...flags: string[]) => {
        await lab.ok("up", "--detach", ...flags);
        return lab.ok("submit", "get k77", "--quiet").finally(() => lab.ok("down"));
      };
      expect([await valueAfter(), await valueAfter("--fresh")]).to.deep.equal(["v77\n", "\n"]);
      expect(readFileSync(join(lab.dir, "notes.txt"))).to.deep.equal(notes);
    });

  it("is converted by bft up if it comes from the first release, even after an interruption", async () => {
    unpack(lab.dir, "2/pbft-kv");
    const before = readFileSync(join(lab.cluster, "cluster.json"));
    // This folder is in the way of the old one.
    const obstacle = join(lab.cluster, "format-2", "replica-1", "x");
    mkdirSync(obstacle, { recursive: true });
    expect((await lab.run("up", "--detach")).code).to.equal(1);
    rmSync(dirname(obstacle), { recursive: true });
    const { code, stderr } = await lab.run("up", "--detach");
    expect(code, stderr).to.equal(0);
    expect(stderr).to.match(/^converted this cluster from an earlier release of bft; its old files are in \.bft\/format-2$/m);
    expect(await lab.value("get late-1")).to.equal("1");
    expect(readFileSync(join(lab.cluster, "format-2", "cluster.json"))).to.deep.equal(before);
  });

  it("can be restored from its backup", async () => {
    await restoreBackup(readBackup(join(RELEASES, "3", "backups", "kv.backup")), { dir: lab.cluster, basePort: null });
    await lab.up();
    const { results } = await lab.submit(...Object.keys(JOINED));
    expect(results.map(({ value }) => value)).to.deep.equal(Object.values(JOINED));
  });

  it("changes to leaders by stake, and keeps release 0.6.0 from starting it again", async () => {
    unpack(lab.dir, "3/74cc-stakes");
    await onFreePorts(join(lab.cluster, "cluster.json"));
    await lab.ok("up", "--detach");
    expect((await loadCluster(lab.cluster)).rules).to.equal("2 to 3");
    await until("the leaders follow stake", async () => (await lab.status(0)).machine.notUpgraded === undefined);
    expect(epochOf((await lab.status(0)).machine.view)).to.be.above(0);
    expect(await lab.value("get k200")).to.equal("v200");
  });

  const MARKS = {
    "3/74cc-stakes": { version: 3, rules: "2 to 3" },
    "3/8798-hotstuff-kv": { version: 4, rules: "1 to 2" },
    // The rules of these clusters stay, so their releases can start them again.
    "3/74cc-dag": { version: 3, rules: 2 },
    "3/f8cd-stakes": { version: 3, rules: 3 },
  };
  for (const [name, mark] of Object.entries(MARKS))
    it(`has the rules ${mark.rules} in cluster.json as soon as one replica has started without bft up (${name})`, async () => {
      unpack(lab.dir, name);
      await onFreePorts(join(lab.cluster, "cluster.json"));
      await lab.restart(2);
      for (const file of ["cluster.json", "copies/cluster.json"])
        expect(JSON.parse(readFileSync(join(lab.cluster, file), "utf8")), file).to.include(mark);
    });

  it("names the release that a started replica needs, and leaves the other replicas and the clients to release 0.14.0", async () => {
    unpack(lab.dir, "3/115a-hotstuff-gateway");
    const file = join(lab.cluster, "cluster.json");
    await onFreePorts(file);
    const config = readFileSync(file, "utf8");
    await lab.restart(2);
    const needs = [0, 1, 2, 3].map((id) => readSuperblock(join(lab.cluster, `replica-${id}`))?.needs);
    expect(needs).to.deep.equal([undefined, undefined, NEEDED_RELEASE, undefined]);
    expect(readFileSync(file, "utf8")).to.equal(config);
    expect(await lab.status(2), "commands of release 0.14.0 look for this").to.include({ filtersKindLists: true });
  });

  const LATER: Readonly<Record<string, (replica: string, log: string) => Promise<void> | void>> = {
    "its files need bft 7.0.0 or later": (replica) =>
      writeSuperblock(replica, { ...(readSuperblock(replica) as Superblock), needs: "7.0.0" }),
    "its files have a kind of record that only a later release of bft knows": async (_, folder) => {
      const { log } = SegmentedLog.open(folder, 0, "fsync");
      await log.append([Uint8Array.of(0x81, 23)], true);
      log.close();
    },
  };
  for (const [why, write] of Object.entries(LATER))
    it(`doesn't start a replica, and keeps its log, if ${why}`, async () => {
      unpack(lab.dir, "3/115a-hotstuff-gateway");
      await onFreePorts(join(lab.cluster, "cluster.json"));
      const log = lab.logFolder(2);
      await write(join(lab.cluster, "replica-2"), log);
      const files = () => readdirSync(log).map((name) => readFileSync(join(log, name)));
      const before = files();
      const { code, stderr } = await lab.run("restart", "2");
      expect([code, stderr.replaceAll(/\s+/g, " ").includes(why)], stderr).to.deep.equal([1, true]);
      expect(files()).to.deep.equal(before);
      expect(lab.logFolder(2)).to.equal(log);
    });

  it("keeps the fork and the timeout that release 0.11.0 has saved", async () => {
    unpack(lab.dir, "3/0.11-forked");
    await onFreePorts(join(lab.cluster, "cluster.json"));
    // One replica alone can't show the fork anew.
    await lab.restart(2);
    const { verdict, viewTimeoutMs } = JSON.parse((await lab.run("status", "--json")).stdout);
    expect(verdict.cause).to.deep.include({ kind: "fork", seq: 2, replicas: [2, 3] });
    expect(viewTimeoutMs).to.equal(5_000);
  });

  it("doesn't count the fork of a restarted liar against the protocol, as release 0.11.0 has saved it", async () => {
    unpack(lab.dir, "3/0.11-blamed-liar");
    const saved = () => JSON.parse(readFileSync(join(lab.cluster, "verdicts.json"), "utf8")).fork;
    expect(saved()).to.include({ seq: 3, areCorrect: true });
    const { checks } = JSON.parse((await lab.run("check", "--json")).stdout) as CheckReport;
    expect(checks.find(({ name }) => name === "agreement")?.verdict).to.equal("holds");
    expect(saved()).to.include({ seq: 3, areCorrect: false });
    // The lie began after the replica had executed 2, so a fork up to there is one of correct replicas.
    const { clusterId } = await loadCluster(lab.cluster);
    const hasLiedBefore = (seq: number) => showsLieBefore(join(lab.cluster, "replica-0", "trace"), clusterId, seq);
    expect([1, 2, 3, 4].map(hasLiedBefore)).to.deep.equal([false, false, true, true]);
  });

  it("knows since when a restarted replica of release 0.12.0 has lied", async () => {
    unpack(lab.dir, "3/0.12-restarted-liar");
    expect(keptLiars({ dir: lab.cluster, config: await loadCluster(lab.cluster) })).to.deep.equal([{ id: 1, afterSeq: 1 }]);
    await onFreePorts(join(lab.cluster, "cluster.json"));
    await lab.up();
    expect(await lab.value("get a")).to.equal("3");
  });

  it("is judged by the records of release 0.7.0", async () => {
    unpack(lab.dir, "3/f8cd-lie-traced");
    const checked = JSON.parse((await lab.run("check", "--json")).stdout) as CheckReport;
    const unclear = checked.checks.filter(({ verdict }) => verdict !== "holds").map(({ name: check }) => check);
    expect([checked.liars, unclear]).to.deep.equal([[0], ["durability", "state", "liveness"]]);
  });

  for (const name of ["3/e946-votes", "3/74cc-votes", "3/f8cd-votes", "3/115a-votes"])
    it(`can be restored from a backup with a service of its own (${name})`, async () => {
      unpack(lab.dir, name);
      rmSync(lab.cluster, { recursive: true });
      await restoreBackup(readBackup(join(lab.dir, "votes.backup")), { dir: lab.cluster, basePort: null });
      await lab.up();
      expect(await lab.value("vote ann")).to.equal("ann now has 5");
    });

  it("is converted with its metrics, but not if too many replicas have lost their data", async () => {
    const file = join(lab.cluster, "cluster.json");
    const restore = () => {
      for (const name of readdirSync(lab.cluster)) if (name !== "format-2") rmSync(join(lab.cluster, name), { recursive: true });
      unpack(lab.dir, "2/pbft-kv");
      const config = JSON.parse(readFileSync(file, "utf8")) as ClusterConfig;
      writeFileSync(file, JSON.stringify({ ...config, metrics: { basePort: 14_000 } }));
    };
    mkdirSync(lab.cluster);
    restore();
    rmSync(join(lab.cluster, "replica-2"), { recursive: true });
    expect(basename((await convertFormat2(lab.cluster)) ?? "")).to.equal("format-2");
    expect((await loadCluster(lab.cluster)).metrics).to.not.equal(null);

    // Somebody unpacks the old cluster again, into the same folder.
    restore();
    for (const id of [1, 2]) rmSync(join(lab.cluster, `replica-${id}`), { recursive: true });
    const refused = await convertFormat2(lab.cluster).catch(String);
    expect(refused).to.match(/cannot be converted: replica 1 has no data; replica 2 has no data$/);
    restore();
    expect(basename((await convertFormat2(lab.cluster)) ?? "")).to.equal("format-2-2");
  });

  it("is judged by the code that its service had at each moment", async () => {
    unpack(lab.dir, "3/pbft-replaced-service");
    const { checks } = JSON.parse((await lab.run("check", "--json")).stdout) as CheckReport;
    const { verdict, looked } = checks.find(({ name }) => name === "linearizability") ?? {};
    expect([verdict, looked]).to.deep.equal(["holds", "13 requests from 1 client"]);
  });

  it("keeps its traces and its evidence", async () => {
    unpack(lab.dir, "3/pbft-lie");
    const checked = JSON.parse((await lab.run("check", "--json")).stdout) as CheckReport;
    expect(checked.liars).to.deep.equal([0]);
    const unclear = checked.checks.filter(({ verdict }) => verdict !== "holds").map(({ name: check }) => check);
    expect(unclear, "only a running cluster can be judged by these").to.deep.equal(["durability", "state", "liveness"]);
    const linearizability = checked.checks.find(({ name: check }) => check === "linearizability");
    expect(linearizability?.looked).to.equal("4 requests from 1 client");
    // The machine's clock starts again at each boot, so even the time 0 is later than an earlier boot.
    const trace = new ClusterTrace(lab.cluster, await loadCluster(lab.cluster), 0);
    expect([...trace.events()].length).to.be.above(100);
    expect(await lab.ok("trace", "--seq", "2")).to.match(/set b 1/);
    // The format of status messages has changed since, so they aren't counted. They can't convict anybody.
    const convicted = "convicted: replica 0, with 6 proofs in 88 signed messages from the recordings of replicas 0 to 3";
    expect((await lab.ok("evidence")).split("\n")[0]).to.equal(convicted);
  });

  /** Returns the latest timestamp before `current` in the clients' histories, or 0 if the cluster has none. */
  function lastTimestamp(current: number): number {
    const folders = ["history", "format-2/history"].map((name) => join(lab.cluster, name)).filter((folder) => existsSync(folder));
    const files = folders.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
    const text = files.map((file) => readFileSync(file, "utf8")).join("");
    const all = [...text.matchAll(/"timestamp":(\d+)/g)].map(([, digits]) => Number(digits));
    return Math.max(0, ...all.filter((timestamp) => timestamp !== current));
  }
});
