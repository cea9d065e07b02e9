import { encodeWire, NewerError, NOTHING_SAVED, RecoveryError, type ReplicaConfig, type SeqNum } from "@bft/core";
import { type Committed, claimOf } from "@bft/core/pbft";
import { expect } from "chai";
import { recordCodec } from "../../src/protocols/pbft/messages.ts";
import { TestCluster } from "../support/cluster.ts";
import {
  batchNamed,
  byReplica,
  certificateOf,
  checkpointOf,
  commitOf,
  digestOf,
  newViewOf,
  prePrepareOf,
  prepareOf,
  requestOf,
  slotOf,
  viewChangeOf,
} from "../support/forge.ts";
import { Lone } from "../support/lone.ts";

describe("the memory of a restarted replica", () => {
  it("a restarted replica doesn't vote for two proposals with the same view and sequence number", () => {
    const lone = new Lone(1);
    lone.deliver(prePrepareOf(0, 1, batchNamed("a")));
    const again = lone.restarted();
    const effects = again.deliver(prePrepareOf(0, 1, batchNamed("b", 2)));
    expect(again.said("prepare")).to.deep.equal([]);
    expect(effects.map(({ kind }) => kind)).to.include("evidence");
  });

  it("after a power failure, a backup sends no prepare that could contradict a forgotten one", () => {
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 1, batchNamed("a")));
    const saved = { state: null, records: lone.records.slice(0, -1), lost: false, powerFailed: true };
    const again = new Lone(2, lone.config, saved);
    again.deliver(prePrepareOf(0, 1, batchNamed("b")));
    expect(again.said("prepare")).to.deep.equal([]);
    const later = again.restarted();
    later.deliver(prePrepareOf(0, 2, batchNamed("c", 2)));
    expect(later.said("prepare"), "after another restart").to.deep.equal([]);
    later.enter(1);
    later.deliver(prePrepareOf(1, 1, batchNamed("b")));
    expect(later.said("prepare"), "in the next view").to.have.length(1);
  });

  it("a restarted primary doesn't reuse a sequence number", () => {
    const lone = new Lone(0);
    lone.deliver(requestOf("set a 1", 0, 1));
    const again = lone.restarted();
    again.deliver(requestOf("set b 1", 0, 2));
    expect(again.said("pre-prepare").map(({ seq }) => seq)).to.deep.equal([2]);
  });

  it("a restarted replica remembers its prepared certificates", () => {
    const batch = batchNamed("a");
    const lone = new Lone(1);
    lone.deliver(prePrepareOf(0, 1, batch), prepareOf(2, 0, 1, batch.digest));
    const again = lone.restarted();
    again.deliver(viewChangeOf(2, 1), viewChangeOf(3, 1));
    expect(again.said("view-change")[0]?.prepared.map(({ prePrepare }) => prePrepare.message.digest)).to.deep.equal([
      batch.digest,
    ]);
  });

  it("a restarted replica doesn't execute a request again", () => {
    const lone = new Lone(1);
    lone.deliver(...slotOf(0, 1, batchNamed("a"), 1));
    const again = lone.restarted();
    expect(again.replica.inspect().lastExecuted).to.equal(1);
    expect(again.deliver(requestOf("set a 1")).map(({ kind }) => kind)).to.deep.equal(["reply", "dropped"]);
  });

  it("a restarted replica doesn't return to a view that it has left", () => {
    const lone = new Lone(2);
    lone.deliver(requestOf("set a 1"));
    lone.fire("view-change");
    const again = lone.restarted();
    again.deliver(prePrepareOf(0, 1, batchNamed("a")));
    expect(again.said("prepare")).to.deep.equal([]);
    expect(again.replica.inspect().viewChange).to.deep.equal({ view: 1, votes: [2] });
  });

  it("a replica keeps a batch that prepared after its commits had arrived, until it has executed the batch", () => {
    const lone = new Lone(3);
    const batches = Array.from({ length: 10 }, (_, i) => ({ seq: i + 1, batch: batchNamed(`k${i}`, i + 1) }));
    const committed = (from: number, to: number) => {
      for (const { seq, batch } of batches.slice(from - 1, to)) {
        const commits = [0, 1, 2].map((id) => claimOf(commitOf(id, 0, seq, batch.digest)));
        lone.deliver(byReplica<Committed>(0, { kind: "committed", seq: seq as SeqNum, commits, last: false }, batch.bytes));
      }
    };
    committed(1, 8);
    committed(10, 10);
    const prepared = batches.map(({ seq, batch }) => certificateOf(0, seq, batch.digest));
    const order = batches.map(({ seq, batch }) => [seq, batch.digest] as const);
    lone.enter(
      1,
      order,
      [0, 1, 2].map((id) => viewChangeOf(id, 1, { prepared })),
    );
    lone.deliver(...[0, 2].map((id) => prepareOf(id, 1, 10, (batches[9] as (typeof batches)[0]).batch.digest)));
    lone.deliver(...[0, 1].map((id) => viewChangeOf(id, 2)));
    const [checkpoint] = lone.said("checkpoint");
    lone.deliver(...[0, 1].map((id) => checkpointOf(id, 8, checkpoint?.stateDigest ?? digestOf("none"))));
    committed(9, 9);
    expect(lone.status).to.include({ lastExecuted: 10, lowWaterMark: 8 });
    expect(lone.restarted().status).to.include({ lastExecuted: 10, lowWaterMark: 8 });
  });

  it("a stable checkpoint doesn't erase a replica's saved view-change", () => {
    const lone = new Lone(2);
    const state = lone.execute(8);
    lone.deliver(requestOf("set a 1", 0, 50));
    lone.fire("view-change");
    lone.deliver(checkpointOf(0, 8, state), checkpointOf(3, 8, state));
    const again = lone.restarted();
    expect([again.replica.inspect().lowWaterMark, again.replica.inspect().viewChange]).to.deep.equal([
      8,
      { view: 1, votes: [2] },
    ]);
  });

  it("a restarted replica remembers its view and its votes", () => {
    const lone = new Lone(2);
    lone.enter(
      5,
      [[1, digestOf("x")]],
      [0, 1, 3].map((id) => viewChangeOf(id, 5, { prepared: [certificateOf(0, 1, digestOf("x"), [1, 3])] })),
    );
    lone.deliver(prePrepareOf(5, 2, batchNamed("b", 2)));
    const again = lone.restarted();
    expect([again.view, again.replica.inspect().viewChange]).to.deep.equal([5, null]);
    expect(again.deliver(prePrepareOf(5, 2, batchNamed("c", 3))).map(({ kind }) => kind)).to.include("evidence");
    expect(again.deliver(newViewOf(1, [], [])).map((effect) => effect.kind === "dropped" && effect.reason)).to.deep.equal([
      "view-old",
    ]);
  });

  it("a restarted replica can still prove its stable checkpoint", () => {
    const lone = new Lone(1);
    const state = lone.execute(8);
    lone.deliver(checkpointOf(0, 8, state), checkpointOf(2, 8, state));
    const again = lone.restarted();
    again.deliver(requestOf("set x 1", 0, 50));
    again.fire("view-change");
    expect(again.said("view-change").map(({ stableSeq, checkpoints }) => [stableSeq, checkpoints.length])).to.deep.equal([
      [8, 3],
    ]);
  });

  it("after a restart, a replica retransmits exactly the same messages as before", () => {
    const lone = new Lone(1);
    lone.deliver(
      prePrepareOf(0, 1, batchNamed("a")),
      prepareOf(3, 0, 1, batchNamed("a").digest),
      commitOf(0, 0, 1, batchNamed("a").digest),
    );
    const signed = (each: Lone) => {
      each.fire("status");
      each.fire("status");
      const status = { kind: "status", view: 0, inView: true, lastExecuted: 0, stableSeq: 0 };
      const effects = each.deliver({ ...prepareOf(3, 0, 9, digestOf("x")), kind: "status", message: status as never });
      return effects.flatMap((effect) => (effect.kind === "send" && effect.to === 3 ? [effect.signed] : []));
    };
    expect(signed(lone)).to.have.lengthOf(2);
    expect(signed(lone.restarted())).to.deep.equal(signed(lone));
  });
});

describe("another checkpoint interval", () => {
  for (const checkpointInterval of [3, 8])
    it(`a cluster keeps its data if the interval changes from 4 to ${checkpointInterval}`, () => {
      const ids = [0, 1, 2, 3];
      const cluster = new TestCluster({ compact: false, config: { checkpointInterval: 4 } });
      for (let i = 0; i < 10; i++) cluster.ask(`set a ${i}`);
      cluster.run(1000);
      expect(cluster.status(1).lowWaterMark).to.equal(8);
      for (const id of ids) cluster.kill(id);
      for (const id of ids) {
        cluster.configs[id] = { ...(cluster.configs[id] as ReplicaConfig), checkpointInterval };
        cluster.start(id);
      }
      expect(cluster.ask("get a").results).to.deep.equal([{ ok: true, value: "9" }]);
      for (let i = 0; i < 10; i++) cluster.ask(`set b ${i}`);
      cluster.runUntil(() => ids.every((id) => cluster.status(id).lowWaterMark > 15));
    });

  it("an interval that is too small for the replica's log causes a RangeError, not a RecoveryError", () => {
    const lone = new Lone(1);
    lone.deliver(prePrepareOf(0, 5, batchNamed("a")));
    const saved = { state: null, records: lone.records, lost: false };
    expect(() => new Lone(1, { checkpointInterval: 2 }, saved)).to.throw(RangeError, "checkpointInterval is too small");
  });
});

describe("a replica with a damaged disk", () => {
  const records: readonly (readonly [title: string, record: Uint8Array])[] = [
    ["bytes that aren't a record", Uint8Array.of(1, 2, 3)],
    ["a truncated record", encodeWire([1])],
    ["a stable checkpoint without its proof", encodeWire([4, []])],
  ];
  for (const [title, record] of records)
    it(`throws a RecoveryError for ${title}`, () => {
      expect(() => new Lone(1, {}, { ...NOTHING_SAVED, records: [record] })).to.throw(RecoveryError, /log/);
    });

  it("takes an unknown kind of record for that of a later release, and not for damage", () => {
    expect(() => new Lone(1, {}, { ...NOTHING_SAVED, records: [encodeWire([99])] })).to.throw(NewerError);
  });

  it("doesn't start if a record is missing from its log", () => {
    const lone = new Lone(1);
    lone.execute(3);
    const { records } = lone;
    const second = records.findIndex((record) => recordCodec.kindOf(record) === "executed") + 1;
    const rest = records.slice(second).findIndex((record) => recordCodec.kindOf(record) === "executed");
    const holed = records.filter((_, index) => index !== second + rest);
    expect(holed.length).to.equal(records.length - 1);
    expect(() => new Lone(1, {}, { ...NOTHING_SAVED, records: holed })).to.throw(RecoveryError, /sequence number 3 follows 1/);
  });

  it("doesn't start if no quorum signed its saved state", () => {
    const lone = new Lone(1);
    const state = lone.execute(8);
    lone.deliver(checkpointOf(0, 8, state), checkpointOf(2, 8, state));
    const saved = { state: { seq: 8 as SeqNum, root: null }, records: lone.records, lost: false };
    expect(() => new Lone(1, {}, saved)).to.throw(RecoveryError, /does not match the one that a quorum signed/);
  });
});
