import { type Effect, encodeWire, type ReplicaConfig } from "@bft/core";
import { MULTIPAXOS, type PaxosMessage } from "@bft/core/multipaxos";
import { expect } from "chai";
import { CrashCluster } from "../support/crash-cluster.ts";
import {
  acceptedOf,
  acceptOf,
  droppedIn,
  executedIn,
  heartbeatOf,
  LonePaxos,
  messagesIn,
  NO_OP,
  prepareOf,
  promiseOf,
  proposalsIn,
  refusedOf,
  requestOf,
  type TestValue,
  valueNamed,
  valueOfBytes,
  valueOfRequest,
} from "./lone.ts";

const [a, b, c] = [valueNamed("a", 1), valueNamed("b", 2), valueNamed("c", 3)];

type Proposal = readonly [ballot: number, value: TestValue] | null;

/** Returns a candidate for ballot 7 that has itself accepted `own`, one entry per instance. */
function candidate(own: readonly Proposal[]): LonePaxos {
  const lone = new LonePaxos(1);
  for (const [index, each] of own.entries()) if (each !== null) lone.deliver(acceptOf(each[0], index + 1, each[1]));
  lone.deliver(prepareOf(6));
  lone.fire("silence");
  return lone;
}

function byInstance(accepted: readonly Proposal[]) {
  return accepted.flatMap((each, index) => (each === null ? [] : [[index + 1, each[0], each[1]] as const]));
}

describe("Paxos Made Simple §3: implementing a state machine", () => {
  it("replica 0 leads a new cluster without running phase 1", () => {
    const lone = new LonePaxos(0);
    expect(lone.status).to.include({ view: 0, primary: 0, isPrimary: true });
    expect(proposalsIn(lone.deliver(requestOf("set x 1")))).to.deep.equal([[1, valueOfRequest("set x 1").digest]]);
    expect(new LonePaxos(2).status).to.include({ view: 0, primary: 0, isPrimary: false });
  });

  it("one prepare request covers all unexecuted instances", () => {
    const lone = new LonePaxos(1);
    lone.deliver(acceptOf(0, 1, a), acceptOf(0, 2, b), heartbeatOf(0, 1));
    expect(messagesIn(lone.fire("silence"), "prepare")).to.deep.equal([{ kind: "prepare", ballot: 1, from: 2 }]);
  });

  it("one promise reports the accepted proposals for all requested instances", () => {
    const lone = new LonePaxos(1);
    lone.deliver(acceptOf(0, 1, a), acceptOf(0, 2, b), acceptOf(0, 4, c));
    const [promise] = messagesIn(lone.deliver(prepareOf(2, 2)), "promise");
    expect(promise?.accepted.map(({ seq }) => seq as number)).to.deep.equal([2, 4]);
    expect(promise).to.include({ ballot: 2, from: 2, low: 0, executed: 0, complete: true });
  });

  it("in each instance, a new leader proposes the accepted value with the highest ballot (P2c)", () => {
    const mine: readonly Proposal[] = [null, [0, a], [3, b]];
    const theirs: readonly Proposal[] = [null, [0, a], [3, b], [5, c]];
    let combinations = 0;
    for (const own1 of mine)
      for (const own2 of mine)
        for (const other1 of theirs)
          for (const other2 of theirs) {
            // The acceptor accepts instance 1 first, so instance 2 cannot have a lower ballot.
            if (own1 !== null && own2 !== null && own1[0] > own2[0]) continue;
            const lone = candidate([own1, own2]);
            const effects = lone.deliver(promiseOf(2, 7, byInstance([other1, other2])));
            const highest = (x: Proposal, y: Proposal) => (x === null ? y : y === null || x[0] >= y[0] ? x : y);
            const expected = [highest(own1, other1), highest(own2, other2)].map((each) => each?.[1].digest ?? NO_OP.digest);
            while (expected.at(-1) === NO_OP.digest) expected.pop();
            const name = JSON.stringify([own1, own2, other1, other2].map((each) => each?.[0] ?? null));
            expect(
              proposalsIn(effects).map(([, digest]) => digest),
              name,
            ).to.deep.equal(expected);
            combinations += 1;
          }
    expect(combinations).to.equal(128);
  });

  it("a new leader places new requests after the instances found in phase 1", () => {
    const lone = candidate([null, [0, a]]);
    lone.deliver(promiseOf(2, 7, []));
    expect(proposalsIn(lone.deliver(requestOf("set x 1", 1)))).to.deep.equal([[3, valueOfRequest("set x 1", 1).digest]]);
  });

  it("a new leader fills a gap with a no-op", () => {
    const lone = candidate([null, [0, a]]);
    lone.deliver(promiseOf(2, 7, []));
    const executed = executedIn(lone.deliver(acceptedOf(2, 7, 1, NO_OP), acceptedOf(2, 7, 2, a)));
    expect(executed.map(({ requests }) => requests.length)).to.deep.equal([0, 1]);
  });

  it("a candidate requests the missing part of an incomplete promise", () => {
    const lone = new LonePaxos(1);
    lone.fire("silence");
    const effects = lone.deliver(promiseOf(2, 1, [[1, 0, a]], { complete: false }));
    expect(messagesIn(effects, "prepare")).to.deep.equal([{ kind: "prepare", ballot: 1, from: 2 }]);
    expect(lone.status.isPrimary).to.equal(false);
    expect(proposalsIn(lone.deliver(promiseOf(2, 1, [[2, 0, b]], { from: 2 })))).to.deep.equal([
      [1, a.digest],
      [2, b.digest],
    ]);
  });

  it("an acceptor splits a promise that is too large for one message", () => {
    const lone = new LonePaxos(1, { batchBytesMax: 600_000, operationBytesMax: 60_000 });
    const operations = Array.from({ length: 8 }, () => "x".repeat(60_000));
    const big = [1, 2, 3].map((timestamp) => valueOfBytes(encodeWire([[0, 0, 0, timestamp, null, operations, 0]])));
    lone.deliver(...big.map((value, index) => acceptOf(0, index + 1, value)));
    const [first] = messagesIn(lone.deliver(prepareOf(2)), "promise");
    expect(first?.complete).to.equal(false);
    expect(first?.accepted.map(({ seq }) => seq as number)).to.deep.equal([1, 2]);
    const [second] = messagesIn(lone.deliver(prepareOf(2, 3)), "promise");
    expect(second?.complete).to.equal(true);
    expect(second?.accepted.map(({ seq }) => seq as number)).to.deep.equal([3]);
  });

  it("a promise counts only after the candidate has executed all instances that the acceptor discarded", () => {
    const lone = new LonePaxos(1);
    lone.fire("silence");
    const effects = lone.deliver(promiseOf(2, 1, [[9, 0, b]], { low: 8, executed: 8 }));
    expect(lone.status.isPrimary).to.equal(false);
    expect(proposalsIn(effects), "instance 1 is chosen already, and not as a no-op").to.deep.equal([]);
    for (let tick = 0; tick < 2; tick++) lone.fire("tick");
    expect(lone.said("fetch")).to.deep.equal([{ kind: "fetch", from: 1 }]);
  });

  it("if a majority of acceptors still have all instances, a candidate can lead without catching up", () => {
    const lone = new LonePaxos(1, { replicas: 5, faults: 2 });
    lone.fire("silence");
    lone.deliver(promiseOf(2, 1, [], { low: 8 }), promiseOf(3, 1, [[1, 0, a]]));
    expect(lone.status.isPrimary).to.equal(false);
    expect(proposalsIn(lone.deliver(promiseOf(4, 1)))).to.deep.equal([[1, a.digest]]);
  });

  it("values that are chosen out of order are executed in order", () => {
    const lone = new LonePaxos(0, { pipelineDepth: 2 });
    const requests = [1, 2, 3, 4].map((timestamp) => requestOf(`set x ${timestamp}`, 0, timestamp));
    const effects = lone.deliver(...requests);
    expect(proposalsIn(effects).map(([seq]) => seq)).to.deep.equal([1, 2]);
    expect(executedIn(lone.deliver(acceptedOf(1, 0, 2, valueOfRequest("set x 2", 0, 2))))).to.deep.equal([]);
    const after = lone.deliver(acceptedOf(1, 0, 1, valueOfRequest("set x 1", 0, 1)));
    expect(executedIn(after).map(({ seq }) => seq as number)).to.deep.equal([1, 2]);
    expect(messagesIn(after, "reply").map(({ seq }) => seq as number)).to.deep.equal([1, 2]);
    const [third] = messagesIn(after, "accept");
    expect(third?.seq, "the waiting requests share a batch").to.equal(3);
    expect(third?.chosen, "the followers learn which instances are chosen").to.equal(2);
    expect(lone.status.slots.find(({ seq }) => seq === 3)?.requests).to.equal(2);
  });

  it("the leader resends an accept request only to acceptors that haven't answered", () => {
    const lone = new LonePaxos(0, { replicas: 5, faults: 2 });
    lone.deliver(requestOf("set x 1"), acceptedOf(2, 0, 1, valueOfRequest("set x 1")));
    const effects = [0, 1, 2].flatMap(() => lone.fire("tick"));
    const again = effects.flatMap((effect) =>
      effect.kind === "send" && effect.signed.kind === "accept" ? [effect.to as number] : [],
    );
    expect(new Set(again)).to.deep.equal(new Set([1, 3, 4]));
    expect(messagesIn(effects, "heartbeat")).to.have.length(3);
  });

  it("an acceptor answers a repeated accept request without another disk write", () => {
    const lone = new LonePaxos(1);
    lone.deliver(acceptOf(0, 1, a));
    const effects = lone.deliver(acceptOf(0, 1, a));
    expect(messagesIn(effects, "accepted")).to.have.length(1);
    expect(effects.some(({ kind }) => kind === "persist")).to.equal(false);
  });

  it("a leader that learns of a higher ballot steps down and joins that ballot", () => {
    const lone = new LonePaxos(0);
    lone.deliver(refusedOf(1, 0, 7));
    expect(lone.status).to.include({ view: 7, isPrimary: false });
    expect(lone.restarted().status.view).to.equal(7);
  });

  it("a restarted leader doesn't resume its old ballot", () => {
    const lone = new LonePaxos(0);
    lone.deliver(requestOf("set x 1"));
    const back = lone.restarted();
    expect(back.status.isPrimary).to.equal(false);
    expect(back.said("heartbeat")).to.deep.equal([]);
    expect(messagesIn(back.fire("silence"), "prepare")).to.deep.equal([{ kind: "prepare", ballot: 3, from: 1 }]);
  });

  it("a restarted leader proposes the value that it accepted before the crash", () => {
    const lone = new LonePaxos(0);
    lone.deliver(requestOf("set x 1"));
    const back = lone.restarted();
    back.fire("silence");
    expect(proposalsIn(back.deliver(promiseOf(1, 3)))).to.deep.equal([[1, valueOfRequest("set x 1").digest]]);
  });

  it("an acceptor reports its progress to a leader that is far behind", () => {
    const lone = new LonePaxos(1, { checkpointInterval: 1, pipelineDepth: 2 });
    lone.deliver(acceptOf(0, 1, a), acceptOf(0, 2, b, 1), acceptOf(0, 3, c, 2), heartbeatOf(0, 3));
    const effects = lone.deliver(acceptOf(2, 1, NO_OP));
    expect(droppedIn(effects)).to.deep.equal(["below-window"]);
    expect(messagesIn(effects, "refused")).to.deep.equal([{ kind: "refused", ballot: 2, promised: 2, executed: 3 }]);
  });

  it("no proposal is more than two checkpoint intervals ahead of the leader's snapshot", () => {
    const lone = new LonePaxos(0, { checkpointInterval: 2, pipelineDepth: 4 });
    for (let timestamp = 1; timestamp <= 10; timestamp++) lone.deliver(requestOf("set x 1", 0, timestamp));
    expect(lone.said("accept").map(({ seq }) => seq as number)).to.deep.equal([1, 2, 3, 4]);
    expect(lone.status.highWaterMark).to.equal(4);
  });
});

describe("a Multi-Paxos cluster", () => {
  type Five = readonly [LonePaxos, LonePaxos, LonePaxos, LonePaxos, LonePaxos];
  const fiveReplicas = (config: Partial<ReplicaConfig> = {}) =>
    [0, 1, 2, 3, 4].map((id) => new LonePaxos(id, { replicas: 5, faults: 2, ...config })) as unknown as Five;
  /** Delivers the messages of this kind to these replicas, and loses all others. */
  const pass = (effects: readonly Effect<PaxosMessage>[], kind: PaxosMessage["kind"], ...to: readonly LonePaxos[]) => {
    const sent = effects.flatMap((effect) => ("signed" in effect && effect.signed.kind === kind ? [effect.signed] : []));
    return to.flatMap((replica) => replica.deliver(...sent));
  };

  it("after installing a snapshot, an outdated leader doesn't report its own proposals as chosen", () => {
    const [first, outdated, later, follower, voter] = fiveReplicas({ checkpointInterval: 1, pipelineDepth: 2 });
    // Instance 1 is chosen in ballot 0. Replica 1 misses it.
    pass(pass(first.deliver(requestOf("set x 1")), "accept", follower, voter), "accepted", first);
    // Replica 1 wins ballot 1, but only one follower receives its proposals.
    const led = pass(pass(outdated.fire("silence"), "prepare", first, follower), "promise", outdated);
    pass([...led, ...outdated.deliver(requestOf("set x 2", 1))], "accept", follower);
    // Replica 2 wins ballot 2. The others choose other values, until they discard the first instances.
    const proposed = [...pass(pass(later.fire("silence"), "prepare", first, voter), "promise", later)];
    for (let timestamp = 2; timestamp < 40; timestamp++) {
      proposed.push(...later.deliver(requestOf("set x 3", 0, timestamp)));
      pass(pass(proposed.splice(0), "accept", first, voter), "accepted", later);
      pass(later.fire("tick"), "heartbeat", first, voter);
    }
    expect(first.status.lastExecuted).to.be.at.least(39);
    // Replica 1 is still unaware of ballot 2, and fetches a snapshot.
    let asked = [...outdated.fire("tick"), ...outdated.fire("tick")];
    for (let kind: "fetch" | "fetch-snapshot" = "fetch"; asked.length > 0; kind = "fetch-snapshot")
      asked = [...pass(pass(asked, kind, first), "snapshot", outdated)];
    expect(outdated.status.lastExecuted).to.be.above(30);
    const wrong = pass([...outdated.fire("tick"), ...outdated.deliver(requestOf("set x 4", 1, 2))], "heartbeat", follower);
    expect(executedIn(wrong).filter(({ seq }) => seq > 1)).to.deep.equal([]);
  });

  it("learning a value chosen in a higher ballot doesn't make an acceptor look faulty", () => {
    const [first, early, later, voter, learner] = fiveReplicas();
    // Instance 1 is chosen in ballot 0. The learner misses it, and asks for it.
    pass(pass(first.deliver(requestOf("set x 1")), "accept", later, voter), "accepted", first);
    pass(first.fire("tick"), "heartbeat", learner);
    const fetch = [...learner.fire("tick"), ...learner.fire("tick")];
    // Replica 1 asks for promises in ballot 1, but replica 2 is faster. Instance 2 is chosen in ballot 2.
    const prepare = early.fire("silence");
    const led = pass(pass(later.fire("silence"), "prepare", first, voter), "promise", later);
    const proposed = [...led, ...later.deliver(requestOf("set x 2", 1))];
    pass(pass(proposed, "accept", first, voter), "accepted", later);
    pass(later.fire("tick"), "heartbeat", first);
    // The answers to the learner arrive in reverse order.
    pass(pass(fetch, "fetch", first).toReversed(), "chosen", learner);
    expect(learner.status.lastExecuted).to.equal(2);
    const answer = pass(prepare, "prepare", learner);
    expect(droppedIn(pass(answer, "promise", early))).to.deep.equal([]);
    pass(answer, "refused", early);
    expect(early.status.view, "the candidate gives up").to.equal(2);
  });

  it("every replica executes each request, but only the leader replies", () => {
    const cluster = new CrashCluster(MULTIPAXOS);
    for (let i = 0; i < 20; i++) expect(cluster.ask(`set k${i} ${i}`).results[0]?.ok).to.equal(true);
    expect(cluster.ask("get k7").results[0]?.value).to.equal("7");
    cluster.run(1_000);
    expect([0, 1, 2].map((id) => cluster.status(id).lastExecuted as number)).to.deep.equal([21, 21, 21]);
    expect(cluster.effectsOf(1, "view-change-started")).to.deep.equal([]);
    expect(cluster.effectsOf(1, "reply")).to.deep.equal([]);
  });

  it("a cluster of 2f+1 replicas tolerates f crashes, but not f+1", () => {
    const cluster = new CrashCluster(MULTIPAXOS, { faults: 2 });
    cluster.ask("set x 1");
    cluster.kill(0);
    cluster.kill(4);
    expect(cluster.ask("get x").results[0]?.value).to.equal("1");
    const leader = cluster.leader() as number;
    expect(cluster.effectsOf(leader, "view-entered").map(({ primary }) => primary as number)).to.include(leader);
    cluster.kill(leader);
    cluster.submit("set x 2");
    cluster.run(20_000);
    expect(cluster.answered()).to.equal(2);
    cluster.start(0);
    cluster.runUntil(() => cluster.answered() === 3);
    expect(cluster.ask("get x").results[0]?.value).to.equal("2");
  });

  it("a cluster settles on a leader even if messages take longer than the timeout", () => {
    const cluster = new CrashCluster(MULTIPAXOS, { config: { viewChangeTimeoutMs: 50 } });
    cluster.meddle = (envelope) => [{ ...envelope, delayMs: 150 }];
    for (let i = 0; i < 10; i++) cluster.ask(`set k${i} ${i}`);
    const started = () => [0, 1, 2].reduce((sum, id) => sum + cluster.effectsOf(id, "view-change-started").length, 0);
    const before = started();
    cluster.run(10_000);
    expect(started(), "no new ballot once the cluster has a leader").to.equal(before);
    expect(before).to.be.within(1, 15);
  });

  it("another replica soon takes over if the leader can send but not receive", () => {
    const cluster = new CrashCluster(MULTIPAXOS, { config: { viewChangeTimeoutMs: 50 } });
    cluster.ask("set x 1");
    cluster.cut = (from, to) => from.role === "replica" && to.role === "replica" && to.id === 0;
    cluster.ask("set x 2", 0, 2_000);
    expect(cluster.leader()).to.be.oneOf([1, 2]);
    cluster.run(20_000);
    const leader = cluster.leader();
    for (let i = 0; i < 5; i++) cluster.ask(`set k${i} ${i}`);
    expect(cluster.leader(), "the former leader doesn't disturb its successor").to.equal(leader);
  });

  it("a leader that was cut off with an open request accepts its successor", () => {
    const cluster = new CrashCluster(MULTIPAXOS, { config: { viewChangeTimeoutMs: 50 } });
    cluster.ask("set x 1");
    cluster.partition([0], [1, 2]);
    cluster.submit("set x 2");
    cluster.run(2_000);
    const { view, primary } = cluster.status(1);
    expect(primary).to.be.oneOf([1, 2]);
    cluster.heal();
    cluster.run(2_000);
    expect(
      [0, 1, 2].map((id) => cluster.status(id).view),
      "no new ballot",
    ).to.deep.equal([view, view, view]);
    expect(cluster.ask("get x").results[0]?.value).to.equal("2");
  });

  it("a replica starts only one ballot while it is cut off from the others", () => {
    const cluster = new CrashCluster(MULTIPAXOS);
    cluster.ask("set x 1");
    cluster.partition([0, 1], [2]);
    cluster.run(60_000);
    expect(cluster.status(2).view, "one ballot, however long it was alone").to.equal(2);
    cluster.ask("set x 2");
    cluster.heal();
    cluster.runUntil(
      () => cluster.status(2).lastExecuted === cluster.status(0).lastExecuted && cluster.leader() !== null,
      10_000,
    );
    expect(cluster.ask("get x").results[0]?.value).to.equal("2");
  });

  it("a former leader that restarts doesn't depose its successor", () => {
    const cluster = new CrashCluster(MULTIPAXOS);
    cluster.ask("set x 1");
    cluster.kill(0);
    cluster.ask("set x 2");
    const leader = cluster.leader();
    cluster.start(0);
    cluster.run(10_000);
    expect(cluster.leader()).to.equal(leader);
    expect(cluster.effectsOf(0, "view-change-started")).to.deep.equal([]);
  });

  it("a cluster can consist of a single replica", () => {
    const cluster = new CrashCluster(MULTIPAXOS, { faults: 0 });
    cluster.ask("set x 1");
    cluster.kill(0);
    cluster.start(0);
    expect(cluster.ask("get x").results[0]?.value).to.equal("1");
  });
});
