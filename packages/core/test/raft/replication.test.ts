import { type Effect, encodeWire, type SessionId, type SignedOf } from "@bft/core";
import { RAFT, type RaftMessage } from "@bft/core/raft";
import { expect } from "chai";
import { CrashCluster } from "../support/crash-cluster.ts";
import { effectsIn, messagesIn } from "../support/lone-replica.ts";
import { Random } from "../support/random.ts";
import {
  appendedOf,
  appendOf,
  byReplica,
  digestOf,
  droppedIn,
  elect,
  executedIn,
  leading,
  logOf,
  lone,
  of,
  ports,
  requestOf,
  requestVoteOf,
  type TestEntry,
  voteOf,
} from "./lone.ts";

const [ENTRY_A, ENTRY_B, ENTRY_C] = of(1, "abc") as readonly [TestEntry, TestEntry, TestEntry];

/** Returns the index in each answer to an AppendEntries message, and whether the answer reports success. */
function answers(effects: readonly Effect<RaftMessage>[]): (readonly [number, boolean])[] {
  return messagesIn(effects, "appended").map(({ index, success }) => [index, success] as const);
}

/** Returns the receiver of each AppendEntries message, the index before the new entries, and the number of entries. */
function appends(effects: readonly Effect<RaftMessage>[]): (readonly [to: number, prev: number, count: number])[] {
  return effectsIn(effects, "send").flatMap(({ to, signed: { message } }) =>
    message.kind === "append-entries" ? [[to, message.prevLogIndex, message.entries.length] as const] : [],
  );
}

describe("Raft §5.3: log replication on a follower", () => {
  it("a follower writes entries to disk before it acknowledges them", () => {
    const effects = lone().deliver(appendOf(0, 1, [0, 0], [ENTRY_A, ENTRY_B]));
    const kinds = effects.map(({ kind }) => kind);
    expect(kinds.filter((kind) => kind === "persist")).to.have.length(3);
    expect(kinds.lastIndexOf("persist")).to.be.lessThan(kinds.indexOf("send"));
    expect(answers(effects)).to.deep.equal([[2, true]]);
    expect(messagesIn(effects, "appended")[0]?.digest).to.equal(digestOf("b"));
  });

  it("a follower can store an entry with 16,384 requests", () => {
    const value = encodeWire(Array.from({ length: 16_384 }, (_, i) => [0, 0, 0, i + 1, null, ["get a"], 0]));
    const append = appendOf(0, 1, [0, 0]).message;
    const entries = [{ term: append.term, digest: ports.hash(value), value }];
    const follower = lone();
    expect(answers(follower.deliver(byReplica(0, { ...append, entries })))).to.deep.equal([[1, true]]);
    expect(follower.restarted().status.slots.map(({ requests }) => requests)).to.deep.equal([16_384]);
  });

  it("a follower rejects entries that would leave a gap in the log", () => {
    const follower = lone();
    expect(answers(follower.deliver(appendOf(0, 1, [3, 1], [ENTRY_A])))).to.deep.equal([[1, false]]);
    expect(follower.status.slots).to.deep.equal([]);
  });

  it("a follower tells the leader the index at which a conflicting term begins", () => {
    const follower = lone();
    follower.deliver(appendOf(0, 2, [0, 0], [...of(1, "a"), ...of(2, "bcd")]));
    expect(answers(follower.deliver(appendOf(2, 3, [4, 3], [[3, "e"]])))).to.deep.equal([[2, false]]);
    expect(logOf(follower)).to.have.length(4);
  });

  it("a follower deletes a conflicting entry and all that follow it", () => {
    const follower = lone();
    follower.deliver(appendOf(0, 1, [0, 0], [ENTRY_A, ENTRY_B, ENTRY_C]));
    follower.deliver(appendOf(2, 2, [1, 1], [[2, "d"]]));
    const log = [
      [1, 1, digestOf("a")],
      [2, 2, digestOf("d")],
    ];
    expect(logOf(follower)).to.deep.equal(log);
    expect(logOf(follower.restarted())).to.deep.equal(log);
  });

  it("a delayed message doesn't shorten the log", () => {
    const follower = lone();
    const early = appendOf(0, 1, [0, 0], [ENTRY_A]);
    follower.deliver(early, appendOf(0, 1, [1, 1], [ENTRY_B, ENTRY_C]));
    expect(answers(follower.deliver(early))).to.deep.equal([[1, true]]);
    expect(logOf(follower)).to.have.length(3);
  });

  it("a follower acknowledges a repeated message without writing the entries again", () => {
    const follower = lone();
    const message = appendOf(0, 1, [0, 0], [ENTRY_A, ENTRY_B]);
    follower.deliver(message);
    const effects = follower.deliver(message);
    expect(effectsIn(effects, "persist")).to.deep.equal([]);
    expect(answers(effects)).to.deep.equal([[2, true]]);
  });

  it("a follower doesn't execute an entry that might differ from the leader's entry", () => {
    const follower = lone();
    follower.deliver(appendOf(0, 1, [0, 0], [ENTRY_A, ENTRY_B, ENTRY_C]));
    // A later leader has committed three entries, but proves only that the first one is the same.
    expect(executedIn(follower.deliver(appendOf(2, 2, [1, 1], [], 3)))).to.deep.equal([[1, 1]]);
    expect(executedIn(follower.deliver(appendOf(2, 2, [1, 1], of(2, "de"), 3)))).to.deep.equal([
      [2, 2],
      [3, 2],
    ]);
  });

  it("a follower doesn't execute entries again after a crash", () => {
    const follower = lone();
    follower.deliver(appendOf(0, 1, [0, 0], [ENTRY_A, ENTRY_B], 2));
    const again = follower.restarted();
    expect(again.status).to.include({ lastExecuted: 2, view: 1 });
    expect(executedIn(again.effects)).to.deep.equal([]);
    expect(executedIn(again.deliver(appendOf(0, 1, [2, 1], [ENTRY_C], 3)))).to.deep.equal([[3, 1]]);
  });
});

describe("Raft §5.3: log replication on the leader", () => {
  it("a new leader writes a no-op to disk before sending it (§8)", () => {
    const effects = elect(lone(0));
    const kinds = effects.map(({ kind }) => kind);
    expect(appends(effects)).to.deep.equal([
      [1, 0, 1],
      [2, 0, 1],
    ]);
    expect(kinds.lastIndexOf("persist")).to.be.lessThan(kinds.indexOf("send"));
  });

  it("the leader commits an entry only after a majority has stored it", () => {
    const five = lone(0, { replicas: 5, faults: 2 });
    five.fire("election");
    five.deliver(voteOf(1, 1), voteOf(2, 1));
    five.deliver(requestOf("set a 1"));
    five.deliver(appendedOf(1, 1, 2));
    expect(five.status.lastExecuted).to.equal(0);
    const effects = five.deliver(appendedOf(2, 1, 2));
    expect(executedIn(effects)).to.deep.equal([
      [1, 1],
      [2, 1],
    ]);
    expect(messagesIn(effects, "reply")).to.have.length(1);
    expect(effects.findIndex(({ kind }) => kind === "persist")).to.be.lessThan(effects.findIndex(({ kind }) => kind === "reply"));
  });

  it("the leader signs its entries once for all followers that are equally far", () => {
    const [first, second] = effectsIn(leading(0).deliver(requestOf("set a 1")), "send");
    expect([first?.to, second?.to]).to.deep.equal([1, 2]);
    expect(first?.signed).to.equal(second?.signed);
  });

  it("the leader waits for the disk before it sends an entry, but not again before it replies", () => {
    const leader = leading(0);
    const syncs = (effects: readonly Effect<RaftMessage>[]) => effectsIn(effects, "persist").map(({ sync }) => sync);
    expect(syncs(leader.deliver(requestOf("set a 1")))).to.deep.equal([true]);
    expect(syncs(leader.deliver(appendedOf(1, 1, 2)))).to.deep.equal([false]);
  });

  it("the leader waits for the disk before it executes the end of an epoch", () => {
    const leader = leading(0);
    const joiner = lone(2, {}, { state: null, records: [], lost: true, session: 7 as SessionId });
    const [join] = effectsIn(joiner.fire("join"), "broadcast");
    leader.deliver(join?.signed as SignedOf<RaftMessage>);
    const effects = leader.deliver(appendedOf(1, 1, 2));
    expect(effectsIn(effects, "epoch-began")).to.have.length(1);
    expect(effectsIn(effects, "persist")[0]?.sync).to.equal(true);
  });

  it("a repeated acknowledgement counts only once", () => {
    const five = lone(0, { replicas: 5, faults: 2 });
    five.fire("election");
    five.deliver(voteOf(1, 1), voteOf(2, 1));
    five.deliver(appendedOf(1, 1, 1), appendedOf(1, 1, 1), appendedOf(1, 1, 1));
    expect(five.status.lastExecuted).to.equal(0);
  });

  it("the leader ignores acknowledgements from an earlier term (§5.1)", () => {
    const leader = leading(0);
    leader.deliver(requestOf("set a 1"), requestOf("set b 1", 0, 2));
    leader.deliver(appendOf(2, 2, [1, 1], of(2, "x")));
    elect(leader);
    expect(logOf(leader).map(([index, term]) => [index, term])).to.deep.equal([
      [1, 1],
      [2, 2],
      [3, 3],
    ]);
    expect(droppedIn(leader.deliver(appendedOf(1, 1, 3)))).to.deep.equal(["old-term"]);
    expect(leader.status.lastExecuted).to.equal(0);
  });

  it("after a follower's second rejection, the leader waits for the next heartbeat before resending entries", () => {
    const leader = lone(0);
    leader.deliver(appendOf(1, 1, [0, 0], [ENTRY_A, ENTRY_B, ENTRY_C]));
    elect(leader);
    expect(appends(leader.deliver(appendedOf(2, 2, 2, false)))).to.deep.equal([[2, 1, 3]]);
    expect(appends(leader.deliver(appendedOf(2, 2, 2, false), appendedOf(2, 2, 1, false)))).to.deep.equal([]);
    expect(appends(leader.fire("heartbeat")).filter(([to]) => to === 2)).to.deep.equal([[2, 0, 4]]);
  });

  it("after a heartbeat reveals lost entries, the leader resends them", () => {
    const leader = leading(0);
    leader.deliver(requestOf("set a 1"));
    expect(appends(leader.fire("heartbeat"))).to.deep.equal([
      [1, 2, 0],
      [2, 2, 0],
    ]);
    expect(appends(leader.deliver(appendedOf(1, 1, 1, false)))).to.deep.equal([[1, 0, 2]]);
  });

  it("the leader batches requests while `pipelineDepth` entries are in flight", () => {
    const leader = leading(0, { pipelineDepth: 2 });
    for (let i = 1; i <= 6; i++) leader.deliver(requestOf(`set k${i} 1`, 0, i));
    expect(leader.status.slots.map(({ requests }) => requests)).to.deep.equal([0, 1]);
    leader.deliver(appendedOf(1, 1, 2));
    expect(leader.status.slots.map(({ requests }) => requests)).to.deep.equal([0, 1, 5]);
  });

  it("the leader sends at most `batchBytesMax` bytes of entries in one message", () => {
    const config = { pipelineDepth: 4, batchBytesMax: 1024 };
    const leader = leading(0, config);
    leader.deliver(appendedOf(1, 1, 1));
    for (let i = 1; i <= 3; i++) leader.deliver(requestOf(`set k ${"x".repeat(900)}`, 0, i));
    expect(appends(leader.deliver(appendedOf(2, 1, 1, false)))).to.deep.equal([[2, 0, 2]]);
    const beats = [1, 2].flatMap(() => appends(leader.fire("heartbeat")).filter(([to]) => to === 2));
    expect(beats).to.deep.equal([
      [2, 2, 1],
      [2, 3, 1],
      [2, 4, 0],
    ]);
  });

  it("a follower that is behind gets more entries in one message than can be in flight", () => {
    const leader = leading(0, { checkpointInterval: 64, pipelineDepth: 2, clientWindow: 64 });
    for (let i = 1; i <= 40; i++) leader.deliver(requestOf(`set k${i} 1`, 0, i), appendedOf(1, 1, i + 1));
    expect(appends(leader.deliver(appendedOf(2, 1, 1, false)))).to.deep.equal([[2, 0, 41]]);
  });

  it("while nothing is committed, the log grows by at most one window", () => {
    const leader = leading(0, { checkpointInterval: 2, pipelineDepth: 4, clientWindow: 64 });
    for (let i = 1; i <= 40; i++) leader.deliver(requestOf(`set k${i} 1`, 0, i));
    expect(leader.status.slots.length).to.equal(4);
  });
});

describe("Raft §5.4.2: entries from earlier terms", () => {
  it("a leader commits an old entry only together with one from the current term (figure 8)", () => {
    // As in the figure, S1 has an entry from term 2, S5 is a candidate in term 3, and S1 leads in term 4.
    const s1 = lone(0, { replicas: 5, faults: 2 });
    s1.deliver(appendOf(1, 1, [0, 0], [ENTRY_A], 1));
    s1.deliver(appendOf(1, 2, [1, 1], [[2, "b"]]));
    s1.deliver(requestVoteOf(4, 3, [1, 1]));
    s1.fire("election");
    s1.deliver(voteOf(1, 4), voteOf(2, 4));
    expect(s1.status).to.include({ isPrimary: true, view: 4 });
    // (c): a majority has the entry at index 2 from term 2, but S5 could still win and overwrite it (d).
    s1.deliver(appendedOf(1, 4, 2), appendedOf(2, 4, 2));
    expect(s1.status.lastExecuted).to.equal(1);
    // (e): once a majority also has the entry from term 4, both are committed.
    expect(executedIn(s1.deliver(appendedOf(1, 4, 3), appendedOf(2, 4, 3)))).to.deep.equal([
      [2, 2],
      [3, 4],
    ]);
  });

  it("a new leader can overwrite an uncommitted entry (figure 8d)", () => {
    const s3 = lone(2, { replicas: 5, faults: 2 });
    s3.deliver(appendOf(0, 2, [0, 0], [ENTRY_A, [2, "b"]], 1));
    s3.deliver(
      appendOf(
        4,
        5,
        [1, 1],
        [
          [3, "c"],
          [5, null],
        ],
        3,
      ),
    );
    expect(logOf(s3).map(([index, term]) => [index, term])).to.deep.equal([
      [1, 1],
      [2, 3],
      [3, 5],
    ]);
  });
});

describe("a Raft cluster", () => {
  it("a command that two leaders append is executed only once", () => {
    const cluster = new CrashCluster(RAFT);
    cluster.ask("set a 1");
    const first = cluster.leader() as number;
    // The leader's entries still arrive, but no answer reaches the leader.
    cluster.cut = (from, to) => from.role === "replica" && to.role === "replica" && to.id === first;
    cluster.submit("set a 2");
    cluster.run(100);
    cluster.kill(first);
    cluster.cut = () => false;
    cluster.runUntil(() => cluster.answered() === 2);
    cluster.run(3000);
    const executed = cluster.up().map((id) =>
      cluster
        .effectsOf(id, "executed")
        .flatMap(({ requests }) => requests)
        .filter(({ timestamp }) => timestamp === 2),
    );
    expect(executed.map(({ length }) => length)).to.deep.equal([1, 1]);
  });

  it("a command that appears twice in the log is executed only once (§8)", () => {
    const follower = lone(1);
    const effects = follower.deliver(appendOf(0, 1, [0, 0], [ENTRY_A, ENTRY_A, ENTRY_B], 3));
    expect(effectsIn(effects, "executed").map(({ requests }) => requests.length)).to.deep.equal([1, 0, 1]);
  });

  it("an isolated leader commits nothing and steps down after the partition heals", () => {
    const cluster = new CrashCluster(RAFT);
    cluster.ask("set a 1");
    const old = cluster.leader() as number;
    const others = [0, 1, 2].filter((id) => id !== old);
    cluster.partition([old], others);
    const before = cluster.status(old).lastExecuted;
    cluster.submit("set a 2");
    cluster.runUntil(() => cluster.answered() === 2);
    expect(cluster.leader()).to.not.equal(old);
    expect(cluster.status(old)).to.include({ lastExecuted: before, isPrimary: true });
    cluster.heal();
    cluster.runUntil(() => cluster.status(old).lastExecuted === cluster.status(others[0] as number).lastExecuted);
    expect(cluster.status(old).isPrimary).to.equal(false);
  });

  it("a cluster of 2f+1 servers tolerates f crashes, but not f+1", () => {
    const cluster = new CrashCluster(RAFT, { faults: 2 });
    cluster.ask("set a 1");
    cluster.kill(0);
    cluster.kill(1);
    cluster.ask("set b 2");
    cluster.kill(2);
    cluster.submit("set c 3");
    cluster.run(20_000);
    expect(cluster.answered()).to.equal(2);
    for (const id of [0, 1, 2]) cluster.start(id);
    cluster.runUntil(() => cluster.answered() === 3);
    expect(["a", "b", "c"].map((key) => cluster.ask(`get ${key}`).results[0]?.value)).to.deep.equal(["1", "2", "3"]);
  });

  it("a cluster makes progress while 40% of the messages are lost", () => {
    const cluster = new CrashCluster(RAFT);
    const random = new Random(1);
    let lost = 0;
    cluster.meddle = (envelope) => {
      if (!random.chance(0.4)) return [envelope];
      lost += 1;
      return [];
    };
    for (let i = 0; i < 20; i++) cluster.ask(`set k${i} 1`);
    expect(lost).to.be.greaterThan(50);
  });

  it("a cluster settles on one leader even if messages take longer than the timeout", () => {
    const cluster = new CrashCluster(RAFT, { config: { viewChangeTimeoutMs: 50 } });
    cluster.meddle = (envelope) => [{ ...envelope, delayMs: 150 }];
    for (let i = 0; i < 5; i++) cluster.ask(`set k${i} 1`);
    const elections = () => cluster.effects.flat().filter(({ kind }) => kind === "view-change-started").length;
    const before = elections();
    expect(before).to.be.greaterThan(1);
    cluster.run(5000);
    expect(elections()).to.equal(before);
  });

  it("a cluster without faults holds only one election", () => {
    const cluster = new CrashCluster(RAFT);
    for (let i = 0; i < 10; i++) cluster.ask(`set k${i} 1`);
    cluster.run(60_000);
    expect(cluster.effects.flat().filter(({ kind }) => kind === "view-change-started")).to.have.length(1);
  });

  it("a follower forwards requests to the leader instead of queueing them", () => {
    const follower = lone(1);
    follower.deliver(appendOf(0, 1, [0, 0]));
    const effects = follower.deliver({ ...requestOf("set a 1"), attachment: new Uint8Array(1000) });
    expect(effectsIn(effects, "send").map(({ to, signed }) => [to as number, signed.kind])).to.deep.equal([[0, "request"]]);
    expect(effectsIn(effects, "send")[0]?.signed.attachment, "an attachment could fill the leader's memory").to.equal(null);
    expect(follower.status.queued).to.equal(0);
    expect(droppedIn(lone(1).deliver(requestOf("set a 1")))).to.deep.equal(["not-leader"]);
  });
});
