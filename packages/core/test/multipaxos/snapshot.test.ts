import { type Effect, encodeWire, MerkleStore, NOTHING_SAVED, type SeqNum, type Signed } from "@bft/core";
import { MULTIPAXOS, type PaxosMessage, type SnapshotPart } from "@bft/core/multipaxos";
import { expect } from "chai";
import { CrashCluster } from "../support/crash-cluster.ts";
import {
  acceptOf,
  byReplica,
  chosenOf,
  droppedIn,
  executedIn,
  fetchOf,
  heartbeatOf,
  LonePaxos,
  messagesIn,
  ports,
  prepareOf,
  proposalsIn,
  requestOf,
  valueNamed,
  valueOfBytes,
} from "./lone.ts";

const value = (timestamp: number) => valueNamed(`k${timestamp}`, timestamp);

/** Returns a learner that has executed instances 1 to `last`, with a checkpoint interval of 2. */
function executed(last: number, self = 1): LonePaxos {
  const lone = new LonePaxos(self, { checkpointInterval: 2 });
  for (let seq = 1; seq <= last; seq++) lone.deliver(acceptOf(0, seq, value(seq), seq - 1));
  lone.deliver(heartbeatOf(0, last));
  expect(lone.status.lastExecuted).to.equal(last);
  return lone;
}

/** Returns a replica that has missed all instances and has asked replica 0 for them. */
function behind(chosen: number, self = 2): LonePaxos {
  const lone = new LonePaxos(self, { checkpointInterval: 2 });
  lone.deliver(heartbeatOf(0, chosen));
  lone.fire("tick");
  expect(lone.said("fetch")).to.deep.equal([{ kind: "fetch", from: 1 }]);
  return lone;
}

/** Returns the parts of a snapshot that `source` sends to `asker`, which requests one part at a time. */
function parts(source: LonePaxos, asker: number): SnapshotPart[] {
  const got: SnapshotPart[] = [];
  let answer = messagesIn(source.deliver(fetchOf(asker, 1)), "snapshot")[0];
  while (answer !== undefined) {
    got.push(answer);
    if (answer.last) break;
    const next = { kind: "fetch-snapshot", seq: answer.seq, part: answer.part + 1 } as const;
    answer = messagesIn(source.deliver(byReplica(asker, next)), "snapshot")[0];
  }
  return got;
}

describe("Multi-Paxos: snapshots", () => {
  it("a replica takes regular snapshots, but keeps the most recent instances", () => {
    const lone = executed(7);
    const stable = lone.effects.filter(({ kind }) => kind === "checkpoint-stable");
    expect(stable).to.have.length(3);
    expect(lone.status).to.include({ lowWaterMark: 6, highWaterMark: 10, lastExecuted: 7 });
    expect(lone.status.retained.slots).to.equal(3);
    expect(messagesIn(lone.deliver(fetchOf(2, 5)), "chosen").map(({ seq }) => seq as number)).to.deep.equal([5, 6, 7]);
    expect(messagesIn(lone.deliver(fetchOf(2, 4)), "chosen")).to.deep.equal([]);
    expect(messagesIn(lone.deliver(fetchOf(2, 4)), "snapshot")[0]).to.include({ seq: 6, part: 0, last: true });
  });

  it("the snapshot of a large state takes several short steps", () => {
    const lone = new LonePaxos(1, { checkpointInterval: 2, batchOperationsMax: 1024 });
    for (let seq = 1; seq <= 2; seq++) {
      const operations = Array.from({ length: 400 }, (_, i) => `set k${400 * seq + i} 1`);
      const large = valueOfBytes(encodeWire([[0, 0, 0, seq, null, operations, 0]]));
      lone.deliver(acceptOf(0, seq, large, seq - 1));
    }
    lone.deliver(heartbeatOf(0, 2));
    expect(lone.status).to.include({ lastExecuted: 2, lowWaterMark: 0 });
    let steps = 0;
    for (; lone.status.lowWaterMark === 0 && steps < 20; steps++) lone.fire("checkpoint");
    expect(steps).to.be.within(3, 10);
  });

  it("a learner that is far behind installs a snapshot and continues from there", () => {
    const lone = behind(7);
    const [part] = parts(executed(7), 2);
    const effects = lone.deliver(byReplica(0, part as SnapshotPart));
    const kinds = effects.map(({ kind }) => kind);
    expect(kinds.indexOf("state-installed")).to.be.greaterThan(kinds.lastIndexOf("persist"));
    expect(effects.find((effect) => effect.kind === "state-installed")).to.include({ seq: 6, stateDigest: part?.stateDigest });
    expect(messagesIn(effects, "fetch"), "it asks for the rest").to.deep.equal([{ kind: "fetch", from: 7 }]);
    expect(executedIn(lone.deliver(chosenOf(0, 7, value(7)))).map(({ seq }) => seq as number)).to.deep.equal([7]);
    expect(lone.restarted().status).to.include({ lastExecuted: 7, lowWaterMark: 6 });
  });

  it("an installed snapshot survives an immediate crash", () => {
    const lone = behind(7);
    const before = [...lone.records];
    const effects = lone.deliver(byReplica(0, parts(executed(7), 2)[0] as SnapshotPart));
    const written = effects.flatMap((effect) => (effect.kind === "persist" ? [effect.record] : []));
    const restated = effects.flatMap((effect) => (effect.kind === "checkpoint-stable" ? [...effect.records] : []));
    const back = new LonePaxos(2, lone.config, { state: null, records: [...before, ...written, ...restated], lost: false });
    expect(back.status.lastExecuted).to.equal(6);
    expect(back.status.checkpoint).to.deep.equal(lone.status.checkpoint);
    const torn = new LonePaxos(2, lone.config, { state: null, records: [...before, ...written.slice(0, -1)], lost: false });
    expect(torn.status.lastExecuted, "an incomplete snapshot was never installed").to.equal(0);
  });

  it("a learner fetches a large snapshot one part at a time", () => {
    const store = new MerkleStore();
    for (let i = 0; i < 3_000; i++) store.put(`s/key ${i}`, "x".repeat(600));
    const saved = { state: { seq: 6 as SeqNum, root: store.snapshot() }, records: [], lost: false };
    const source = new LonePaxos(0, { checkpointInterval: 2 }, saved);
    const all = parts(source, 2);
    expect(all.length).to.be.greaterThan(1);
    const lone = behind(6);
    for (const part of all) {
      const effects = lone.deliver(byReplica(0, part));
      const asked = messagesIn(effects, "fetch-snapshot");
      expect(asked.map((each) => each.part)).to.deep.equal(part.last ? [] : [part.part + 1]);
      if (part.last) continue;
      expect(lone.status.transfer).to.include({ seq: 6, fetched: part.part + 1 });
      const again = [0, 1].flatMap(() => lone.fire("tick"));
      expect(messagesIn(again, "fetch-snapshot")[0]?.part).to.equal(part.part + 1);
    }
    expect(lone.status.lastExecuted).to.equal(6);
    expect(lone.status.checkpoint.stateDigest).to.equal(store.digest(ports.hash));
    const again = { kind: "fetch-snapshot", seq: 6 as SeqNum, part: 0 } as const;
    expect(messagesIn(source.deliver(byReplica(2, again)), "snapshot")[0], "a learner can start again").to.deep.equal(all[0]);
  });

  it("a learner can fetch a large snapshot over a slow link", () => {
    const store = new MerkleStore();
    for (let i = 0; i < 100; i++) store.put(`s/key ${i}`, "x".repeat(60_000));
    const saved = { state: { seq: 6 as SeqNum, root: store.snapshot() }, records: [], lost: false };
    const source = new LonePaxos(0, { checkpointInterval: 2 }, saved);
    const lone = behind(6);
    const sentIn = (effects: readonly Effect<PaxosMessage>[]) =>
      effects.flatMap((effect) => (effect.kind === "send" ? [effect.signed] : []));
    const questions: Signed<PaxosMessage>[][] = [];
    const answers: Signed<PaxosMessage>[][] = [];
    const ticksOnTheWay = 10;
    for (let tick = 0; tick < 500 && lone.status.lastExecuted === 0; tick++) {
      const arrived = lone.deliver(...(answers[tick - ticksOnTheWay] ?? []));
      questions.push(sentIn([...arrived, ...lone.fire("tick")]));
      answers.push(sentIn(source.deliver(...(questions[tick - ticksOnTheWay] ?? []))));
    }
    expect(lone.status.lastExecuted).to.equal(6);
  });

  it("a replica can finish sending a snapshot after taking a newer one", () => {
    const store = new MerkleStore();
    for (let i = 0; i < 3_000; i++) store.put(`s/key ${i}`, "x".repeat(600));
    const source = new LonePaxos(
      1,
      { checkpointInterval: 2 },
      { state: { seq: 6 as SeqNum, root: store.snapshot() }, records: [], lost: false },
    );
    const [first] = messagesIn(source.deliver(fetchOf(2, 1)), "snapshot");
    source.deliver(acceptOf(0, 7, value(7), 6), acceptOf(0, 8, value(8), 7), heartbeatOf(0, 8));
    expect(source.status.lowWaterMark).to.equal(8);
    const next = { kind: "fetch-snapshot", seq: 6 as SeqNum, part: 1 } as const;
    const [second] = messagesIn(source.deliver(byReplica(2, next)), "snapshot");
    expect(second).to.include({ seq: 6, part: 1, stateDigest: first?.stateDigest });
  });

  it("a replica keeps the instances after a snapshot until the learner has received it and caught up", () => {
    const source = executed(7);
    expect(messagesIn(source.deliver(fetchOf(2, 1)), "snapshot")[0]).to.include({ seq: 6, last: true });
    // Meanwhile, it executes more than the sixteen intervals that it keeps for other replicas.
    const execute = (from: number, to: number) => {
      for (let seq = from; seq <= to; seq++) source.deliver(acceptOf(0, seq, value(seq), seq - 1));
      source.deliver(heartbeatOf(0, to));
    };
    execute(8, 60);
    expect(messagesIn(source.deliver(fetchOf(2, 7)), "chosen").map(({ seq }) => seq as number)).to.include.members([7, 60]);
    const [promise] = messagesIn(source.deliver(prepareOf(2)), "promise");
    expect(promise, "a promise omits them").to.include({ low: 60 - 17 * 2, executed: 60 });
    expect(promise?.accepted[0]?.seq).to.equal(60 - 17 * 2 + 1);
    source.deliver(fetchOf(2, 60));
    source.deliver(acceptOf(2, 61, value(61), 60, 2), acceptOf(2, 62, value(62), 61, 2), heartbeatOf(2, 62));
    expect(source.status.retained.batches).to.be.at.most(4);
  });

  it("if one replica doesn't answer, a learner requests the snapshot from another replica", () => {
    const lone = behind(7);
    const asked = () =>
      lone.effects.flatMap((effect) => (effect.kind === "send" && effect.signed.kind === "fetch" ? [effect.to] : []));
    lone.deliver(byReplica(1, { kind: "refused", ballot: 2 as never, promised: 0 as never, executed: 7 as SeqNum }));
    for (let tick = 0; tick < 20; tick++) lone.fire("tick");
    expect(new Set(asked().map(Number))).to.deep.equal(new Set([0, 1]));
  });

  it("a learner rejects a snapshot that doesn't match the announced digest", () => {
    const lone = behind(7);
    const part = { ...(parts(executed(7), 2)[0] as SnapshotPart), stateDigest: value(1).digest };
    expect(droppedIn(lone.deliver(byReplica<PaxosMessage>(0, part)))).to.deep.equal(["snapshot-digest-mismatch"]);
    expect(lone.status).to.include({ lastExecuted: 0, transfer: null });
  });

  it("a candidate that is far behind must install a snapshot before it leads", () => {
    const lone = new LonePaxos(2, { checkpointInterval: 2 });
    lone.deliver(acceptOf(0, 7, value(70)));
    lone.fire("silence");
    const source = executed(7);
    const [promise] = messagesIn(source.deliver(prepareOf(2)), "promise");
    expect(promise).to.include({ low: 4, executed: 7 });
    lone.deliver(byReplica(1, promise as PaxosMessage));
    expect(lone.status).to.include({ isPrimary: false });
    expect(lone.said("accept"), "it proposes nothing for chosen instances").to.deep.equal([]);
    for (let tick = 0; tick < 2; tick++) lone.fire("tick");
    const effects = lone.deliver(byReplica(1, parts(source, 2)[0] as SnapshotPart));
    expect(lone.status).to.include({ isPrimary: true, lastExecuted: 6 });
    expect(proposalsIn(effects)).to.deep.equal([[7, value(7).digest]]);
  });

  it("an installed snapshot includes the replies to earlier requests", () => {
    const lone = behind(7);
    lone.deliver(byReplica(0, parts(executed(7), 2)[0] as SnapshotPart));
    const effects = lone.deliver(requestOf("set k3 1", 0, 3));
    expect(droppedIn(effects)).to.deep.equal(["request-already-executed"]);
    expect(messagesIn(effects, "reply")[0]).to.include({ seq: 3, timestamp: 3 });
  });

  it("a replica that missed many snapshots catches up with its cluster", () => {
    const cluster = new CrashCluster(MULTIPAXOS, { config: { checkpointInterval: 4 } });
    cluster.ask("set a 1");
    cluster.kill(2);
    for (let i = 0; i < 50; i++) cluster.ask(`set k${i} ${i}`);
    cluster.start(2);
    cluster.runUntil(() => cluster.status(2).lastExecuted === cluster.status(0).lastExecuted, 5_000);
    expect(cluster.effectsOf(2, "state-installed")).to.have.length(1);
    cluster.kill(0);
    expect(cluster.ask("get k49").results[0]?.value).to.equal("49");
  });
});

describe("Multi-Paxos: lost and damaged disks", () => {
  const lost = { ...NOTHING_SAVED, lost: true };

  it("a replica that has lost its disk neither proposes nor accepts until it has joined again", () => {
    for (const self of [0, 1]) {
      const first = new LonePaxos(self, {}, lost);
      expect(first.effects.find(({ kind }) => kind === "abstaining")).to.deep.equal({ kind: "abstaining", until: null });
      for (const lone of [first, first.restarted()]) {
        expect(lone.status.abstaining).to.deep.equal({ until: null });
        expect(lone.timers.has("silence")).to.equal(false);
        expect(droppedIn(lone.deliver(prepareOf(5)))).to.deep.equal(["abstaining"]);
        lone.deliver(acceptOf(2, 1, value(1)), prepareOf(5, 1, 2), requestOf("set x 1"));
        lone.fire("silence");
        for (let tick = 0; tick < 5; tick++) lone.fire("tick");
        for (const kind of ["prepare", "promise", "accept", "accepted", "heartbeat", "refused"] as const)
          expect(lone.said(kind), kind).to.deep.equal([]);
      }
    }
  });

  it("a replica that has lost its disk still executes chosen values", () => {
    const lone = new LonePaxos(1, {}, lost);
    lone.deliver(acceptOf(0, 1, value(1)), acceptOf(0, 2, value(2), 1), heartbeatOf(0, 2));
    expect(lone.status).to.include({ lastExecuted: 2, primary: 0 });
    expect(lone.restarted().status.lastExecuted).to.equal(2);
    for (let seq = 3; seq <= 9; seq++) lone.deliver(acceptOf(0, seq, value(seq), seq));
    expect(lone.state?.seq).to.equal(8);
    expect(lone.restarted().status).to.deep.include({ lastExecuted: 9, abstaining: { until: null } });
  });

  it("a replica that has lost its disk doesn't count towards a majority until it has joined again", () => {
    const cluster = new CrashCluster(MULTIPAXOS);
    cluster.ask("set x 1");
    cluster.meddle = (each) => (each.from.role === "replica" && each.signed.kind === "request" ? [] : [each]);
    cluster.kill(2);
    cluster.wipe(2);
    cluster.start(2);
    cluster.ask("set x 2");
    cluster.runUntil(() => cluster.status(2).lastExecuted === cluster.status(0).lastExecuted, 5_000);
    cluster.kill(1);
    cluster.submit("set x 3");
    cluster.run(10_000);
    expect(cluster.answered(), "one acceptor out of three isn't a majority").to.equal(2);
    cluster.start(1);
    cluster.runUntil(() => cluster.answered() === 3);
    cluster.meddle = (each) => [each];
    cluster.runUntil(() => cluster.status(2).abstaining === null);
    cluster.kill(1);
    cluster.ask("set x 4");
  });

  it("a replica refuses to start from a log with an unreadable record", () => {
    const damaged = { state: null, records: [encodeWire([1])], lost: false };
    expect(() => new LonePaxos(1, {}, damaged)).to.throw("record 0 of the log cannot be read");
  });
});
