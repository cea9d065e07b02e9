import { type Digest, type Signed, WIRE_LIMITS } from "@bft/core";
import { PBFT, type ViewChange } from "@bft/core/pbft";
import { expect } from "chai";
import {
  batchNamed,
  batchOf,
  byReplica,
  certificateOf,
  checkpointOf,
  commitOf,
  digestOf,
  NULL_DIGEST,
  prePrepareOf,
  prepareOf,
  requestOf,
  slotOf,
  viewChangeOf,
} from "../support/forge.ts";
import { droppedIn, Lone, messagesIn } from "../support/lone.ts";

const batches = ["a", "b", "c", "d"].map((name) => batchNamed(name));
const digests = batches.map(({ digest }) => digest) as [Digest, Digest, Digest, Digest];

/** Fires the status timer, and sends the batches for which the replica then asks. */
function deliverBatches(lone: Lone): void {
  for (const effect of lone.fire("status")) {
    if (effect.kind !== "send" || effect.signed.message.kind !== "fetch-batch") continue;
    const { seq, digest } = effect.signed.message;
    const batch = batches.find((each) => each.digest === digest);
    if (batch !== undefined) lone.deliver(byReplica(effect.to, { kind: "batch", seq, digest }, batch.bytes));
  }
}

/** Returns the new-view that replica 1, the primary of view 1, sends for these view-changes of other replicas. */
function announced(...changes: readonly Signed<ViewChange>[]) {
  const lone = new Lone(1);
  lone.deliver(...changes);
  deliverBatches(lone);
  const [newView] = lone.said("new-view");
  return { lone, newView, O: newView?.prePrepares.map(({ message }) => [message.seq as number, message.digest]) };
}

describe("§4.4: <VIEW-CHANGE, v+1, n, C, P, i>", () => {
  it("a view-change contains the stable checkpoint and all later prepared slots", () => {
    const lone = new Lone(2);
    const state = lone.execute(8);
    lone.deliver(checkpointOf(0, 8, state), checkpointOf(3, 8, state));
    // Slot 9 is committed, 10 is prepared, 11 has only its pre-prepare, and 13 is prepared after a gap.
    lone.deliver(...slotOf(0, 9, batchNamed("k9", 9), 2));
    lone.deliver(prePrepareOf(0, 10, batchNamed("k10", 10)), prepareOf(1, 0, 10, batchNamed("k10", 10).digest));
    lone.deliver(prePrepareOf(0, 11, batchNamed("k11", 11)));
    lone.deliver(prePrepareOf(0, 13, batchNamed("k13", 13)), prepareOf(3, 0, 13, batchNamed("k13", 13).digest));
    lone.deliver(requestOf("set late 1", 0, 99));
    const effects = lone.fire("view-change");
    const [message] = messagesIn(effects, "view-change");
    expect([message?.newView, message?.stableSeq]).to.deep.equal([1, 8]);
    expect(
      message?.checkpoints.map(({ signerId, message: { seq, stateDigest } }) => [signerId, seq, stateDigest]),
    ).to.have.deep.members([0, 2, 3].map((id) => [id, 8, state]));
    expect(message?.prepared.map(({ prePrepare }) => prePrepare.message.seq)).to.deep.equal([9, 10, 13]);
    expect(message?.prepared[1]?.prepares.map(({ signerId }) => signerId)).to.have.members([1, 2]);
    expect(effects.map(({ kind }) => kind)).to.deep.equal(["persist", "broadcast", "view-change-started"]);
  });

  it("P contains the newest certificate of each prepared slot", () => {
    const lone = new Lone(3);
    const [first, second] = [batchNamed("a", 1), batchNamed("b", 2)];
    lone.deliver(prePrepareOf(0, 1, first), prepareOf(1, 0, 1, first.digest));
    const inP = (view: number) => {
      lone.deliver(requestOf(`x ${view}`, 0, 50 + view));
      lone.fire("view-change");
      return lone
        .said("view-change")
        .at(-1)
        ?.prepared.map(({ prePrepare: { message } }) => [message.view as number, message.digest]);
    };
    lone.enter(1);
    expect(inP(1)).to.deep.equal([[0, first.digest]]);
    lone.enter(2);
    lone.deliver(prePrepareOf(2, 1, second), prepareOf(0, 2, 1, second.digest));
    expect(inP(2)).to.deep.equal([[2, second.digest]]);
  });

  // §4.4: "it stops accepting messages (other than checkpoint, view-change, and new-view messages)"
  it("a replica casts no votes during a view change", () => {
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 1, batchNamed("a")), requestOf("set x 1", 0, 9));
    lone.fire("view-change");
    const effects = lone.deliver(
      prepareOf(1, 0, 1, batchNamed("a").digest),
      prePrepareOf(0, 2, batchNamed("b", 2)),
      ...[0, 1, 3].map((id) => commitOf(id, 0, 1, batchNamed("a").digest)),
    );
    expect([...messagesIn(effects, "prepare"), ...messagesIn(effects, "commit")]).to.deep.equal([]);
    expect(lone.replica.inspect().lastExecuted).to.equal(0);
  });
});

describe("§4.4: <NEW-VIEW, v+1, V, O>", () => {
  it("the new primary sends a new-view when it has a quorum of view-changes", () => {
    const lone = new Lone(1);
    lone.deliver(viewChangeOf(0, 1));
    expect(lone.said("new-view")).to.deep.equal([]);
    // The second view-change makes the primary join, and its own is the third.
    lone.deliver(viewChangeOf(2, 1));
    expect(lone.said("new-view").map(({ viewChanges }) => viewChanges.map(({ signerId }) => signerId))).to.deep.equal([
      [0, 1, 2],
    ]);
  });

  it("O covers every slot from min-s + 1 to max-s", () => {
    const C = [0, 2, 3].map((id) => checkpointOf(id, 8, digests[0]));
    const { O } = announced(
      viewChangeOf(2, 1, { stableSeq: 8, checkpoints: C, prepared: [certificateOf(0, 10, digests[1])] }),
      viewChangeOf(3, 1, { prepared: [certificateOf(0, 7, digests[2]), certificateOf(0, 12, digests[3])] }),
    );
    expect(O).to.deep.equal([
      [9, NULL_DIGEST],
      [10, digests[1]],
      [11, NULL_DIGEST],
      [12, digests[3]],
    ]);
  });

  it("if two certificates have the same sequence number, the one from the later view counts", () => {
    const lone = new Lone(2);
    const older = certificateOf(0, 1, digests[0]);
    const newer = certificateOf(1, 1, digests[1], [0, 3]);
    lone.deliver(viewChangeOf(0, 2, { prepared: [newer] }), viewChangeOf(3, 2, { prepared: [older] }));
    deliverBatches(lone);
    expect(lone.said("new-view")[0]?.prePrepares.map(({ message }) => message.digest)).to.deep.equal([digests[1]]);
  });

  describe("unlike the paper, the new primary makes sure that the batches in O exist", () => {
    const signersOf = (lone: Lone) => lone.said("new-view").map(({ viewChanges }) => viewChanges.map(({ signerId }) => signerId));
    const unknown = viewChangeOf(3, 1, { prepared: [certificateOf(0, 1, digestOf("discarded"))] });

    it("it leaves out a view-change that names a batch which nobody has", () => {
      const lone = new Lone(1);
      lone.deliver(unknown, viewChangeOf(2, 1));
      deliverBatches(lone);
      expect(signersOf(lone)).to.deep.equal([]);
      lone.deliver(viewChangeOf(0, 1));
      expect(signersOf(lone)).to.deep.equal([[0, 1, 2]]);
    });

    it("it uses the view-change once the signer has sent the batch", () => {
      const lone = new Lone(1);
      lone.deliver(viewChangeOf(3, 1, { prepared: [certificateOf(0, 1, digests[0])] }), viewChangeOf(2, 1));
      expect(signersOf(lone)).to.deep.equal([]);
      deliverBatches(lone);
      expect(signersOf(lone)).to.deep.equal([[1, 2, 3]]);
      expect(lone.said("prepare")).to.deep.equal([]);
      const effects = lone.deliver(prepareOf(2, 1, 1, digests[0]), prepareOf(3, 1, 1, digests[0]));
      expect(messagesIn(effects, "commit")).to.have.length(1);
    });

    it("it need not have a batch that f+1 view-changes name", () => {
      const lone = new Lone(1);
      lone.deliver(unknown, viewChangeOf(2, 1, { prepared: [certificateOf(0, 1, digestOf("discarded"))] }));
      expect(signersOf(lone)).to.deep.equal([[1, 2, 3]]);
    });
  });

  it("the largest possible new-view fits into one message", () => {
    for (const faults of [1, 8, 10, 16, 33]) {
      const replicas = 3 * faults + 1;
      const system = PBFT.quorums(replicas, faults);
      const [seq, view] = [2 ** 33, 2 ** 31];
      const backups = Array.from({ length: system.quorum - 1 }, (_, i) => i + 1);
      const certificate = certificateOf(view, seq, digestOf("x"), backups, replicas);
      const checkpoints = [0, ...backups].map((id) => checkpointOf(id, seq, digestOf("x")));
      const window = 2 * PBFT.checkpointIntervalMax(system);
      const viewChange = viewChangeOf(1, view + 1, { stableSeq: seq, checkpoints, prepared: Array(window).fill(certificate) });
      const prePrepare = prePrepareOf(view, seq, batchOf());
      const bytes = system.quorum * (viewChange.payload.length + 80) + window * (prePrepare.payload.length + 80);
      expect(bytes, `f = ${faults}`).to.be.at.most(WIRE_LIMITS.messageBytesMax);
      expect(window, `f = ${faults}`).to.be.at.least(2);
    }
  });

  it("a view-change contains only as many votes for each prepared batch as a quorum needs", () => {
    const lone = new Lone(1);
    const batch = batchNamed("a");
    lone.deliver(prepareOf(2, 0, 1, batch.digest), prepareOf(3, 0, 1, batch.digest), prePrepareOf(0, 1, batch));
    lone.deliver(viewChangeOf(2, 2), viewChangeOf(3, 2));
    expect(lone.said("view-change")[0]?.prepared.map(({ prepares }) => prepares.length)).to.deep.equal([2]);
  });

  it("if no slot is prepared, O is empty", () => {
    const { lone, O } = announced(viewChangeOf(2, 1), viewChangeOf(3, 1));
    expect(O).to.deep.equal([]);
    lone.deliver(requestOf("set x 1"));
    expect(lone.said("pre-prepare").map(({ view, seq }) => [view, seq])).to.deep.equal([[1, 1]]);
  });

  it("the new primary's own proposals start at sequence number max-s + 1", () => {
    const { lone } = announced(viewChangeOf(2, 1, { prepared: [certificateOf(0, 3, digests[0])] }), viewChangeOf(3, 1));
    lone.deliver(requestOf("set x 1"));
    expect(lone.said("pre-prepare").map(({ seq }) => seq)).to.deep.equal([4]);
  });

  it("a backup prepares the batches in O that it already has", () => {
    const batch = batchNamed("a");
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 2, batch));
    const certificate = certificateOf(0, 2, batch.digest, [2, 3]);
    const effects = lone.enter(
      1,
      [
        [1, NULL_DIGEST],
        [2, batch.digest],
      ],
      [viewChangeOf(0, 1), viewChangeOf(1, 1), viewChangeOf(3, 1, { prepared: [certificate] })],
    );
    expect(messagesIn(effects, "prepare").map(({ view, seq, digest }) => [view, seq, digest])).to.deep.equal([
      [1, 1, NULL_DIGEST],
      [1, 2, batch.digest],
    ]);
  });

  it("a backup asks for a missing batch before it prepares the slot", () => {
    const batch = batchNamed("a");
    const lone = new Lone(2);
    const changes = [
      viewChangeOf(0, 1),
      viewChangeOf(1, 1),
      viewChangeOf(3, 1, { prepared: [certificateOf(0, 1, batch.digest, [2, 3])] }),
    ];
    const effects = lone.enter(1, [[1, batch.digest]], changes);
    expect(messagesIn(effects, "fetch-batch").map(({ seq, digest }) => [seq, digest])).to.deep.equal([[1, batch.digest]]);
    expect(messagesIn(effects, "prepare")).to.deep.equal([]);
    lone.deliver(prePrepareOf(1, 1, batch));
    expect(lone.said("prepare").map(({ view, seq }) => [view, seq])).to.deep.equal([[1, 1]]);
  });

  it("a backup accepts slots in O that lie above its own window", () => {
    const lone = new Lone(2);
    const state = lone.execute(8);
    const checkpoints = [0, 1, 3].map((id) => checkpointOf(id, 8, state));
    const prepared = [certificateOf(0, 20, digests[0], [1, 3])];
    expect(lone.replica.inspect().highWaterMark).to.equal(16);
    const order = Array.from({ length: 12 }, (_, i) => [9 + i, i === 11 ? digests[0] : NULL_DIGEST] as const);
    const effects = lone.enter(1, order, [
      viewChangeOf(0, 1),
      viewChangeOf(1, 1),
      viewChangeOf(3, 1, { stableSeq: 8, checkpoints, prepared }),
    ]);
    expect(messagesIn(effects, "prepare").map(({ seq }) => seq as number)).to.deep.equal(order.slice(0, 11).map(([seq]) => seq));
    const records = lone.effects.flatMap((effect) => (effect.kind === "persist" ? [effect.record] : []));
    for (const each of [lone, lone.restarted(), new Lone(2, {}, { state: null, records, lost: false })])
      expect(droppedIn(each.deliver(prePrepareOf(1, 20, batchNamed("other", 20))))).to.deep.equal(["conflicting-vote"]);
  });

  it("a backup ignores proposals for slot min-s and below, even without the state at min-s", () => {
    const lone = new Lone(2);
    const checkpoints = [0, 1, 3].map((id) => checkpointOf(id, 8, digests[0]));
    lone.enter(1, [], [viewChangeOf(0, 1), viewChangeOf(1, 1), viewChangeOf(3, 1, { stableSeq: 8, checkpoints })]);
    expect(lone.replica.inspect().lowWaterMark, "the replica lacks the state at 8").to.equal(0);
    for (const each of [lone, lone.restarted()]) {
      expect(droppedIn(each.deliver(prePrepareOf(1, 8, batchNamed("lie"))))).to.deep.equal(["below-window"]);
      expect(messagesIn(each.deliver(prePrepareOf(1, 9, batchNamed("next"))), "prepare")).to.have.length(1);
    }
  });

  it("a null request uses up a sequence number but has no effect", () => {
    const lone = new Lone(2);
    lone.enter(
      1,
      [
        [1, NULL_DIGEST],
        [2, digests[0]],
      ],
      [viewChangeOf(0, 1), viewChangeOf(1, 1), viewChangeOf(3, 1, { prepared: [certificateOf(0, 2, digests[0], [2, 3])] })],
    );
    lone.deliver(prepareOf(3, 1, 1, NULL_DIGEST), commitOf(1, 1, 1, NULL_DIGEST), commitOf(3, 1, 1, NULL_DIGEST));
    expect(
      lone.effects.flatMap((effect) => (effect.kind === "executed" ? [[effect.seq, effect.requests.length]] : [])),
    ).to.deep.equal([[1, 0]]);
  });

  it("a backup counts votes that arrive before the new-view", () => {
    const batch = batchNamed("a");
    const lone = new Lone(2);
    lone.deliver(requestOf("set x 1", 0, 9), prePrepareOf(0, 1, batch));
    lone.fire("view-change");
    lone.deliver(prepareOf(0, 1, 1, batch.digest), commitOf(0, 1, 1, batch.digest), commitOf(1, 1, 1, batch.digest));
    lone.enter(
      1,
      [[1, batch.digest]],
      [viewChangeOf(0, 1), viewChangeOf(1, 1), viewChangeOf(3, 1, { prepared: [certificateOf(0, 1, batch.digest, [2, 3])] })],
    );
    expect(lone.replica.inspect().lastExecuted).to.equal(1);
  });

  it("a backup relays its pending requests to the new primary", () => {
    const lone = new Lone(2);
    lone.deliver(requestOf("set x 1", 0, 1), requestOf("set y 1", 1, 1));
    const effects = lone.enter(1);
    expect(
      effects.flatMap((effect) => (effect.kind === "send" && effect.signed.kind === "request" ? [effect.to] : [])),
    ).to.deep.equal([1, 1]);
  });
});
