import type { Digest } from "@bft/core";
import { expect } from "chai";
import { TestCluster } from "../support/cluster.ts";
import {
  batchNamed,
  batchOf,
  byReplica,
  checkpointOf,
  digestOf,
  prePrepareOf,
  prepareOf,
  requestOf,
  slotOf,
} from "../support/forge.ts";
import { droppedIn, Lone, messagesIn } from "../support/lone.ts";

/** Returns a replica that has executed `count` batches in view 0. */
function executed(count: number, self = 1): { readonly lone: Lone; readonly digestAt: (seq: number) => Digest } {
  const lone = new Lone(self);
  lone.execute(count);
  const digestAt = (seq: number) => lone.said("checkpoint").find((each) => each.seq === seq)?.stateDigest as Digest;
  return { lone, digestAt };
}

describe("§4.3: checkpoints", () => {
  it("a replica takes a checkpoint after every K batches", () => {
    const { lone } = executed(15);
    expect(lone.said("checkpoint").map(({ seq }) => seq)).to.deep.equal([8]);
    lone.deliver(...slotOf(0, 16, batchNamed("k16", 16), 1));
    expect(lone.said("checkpoint").map(({ seq }) => seq)).to.deep.equal([8, 16]);
  });

  it("only replicas with equal histories have equal digests", () => {
    const [one, two] = [executed(8, 1), executed(8, 2)];
    expect(one.digestAt(8)).to.equal(two.digestAt(8));
    const other = new Lone(3);
    for (let seq = 1; seq <= 8; seq++) other.deliver(...slotOf(0, seq, batchNamed("same", seq), 3));
    expect(other.said("checkpoint")[0]?.stateDigest).to.not.equal(one.digestAt(8));
  });

  it("the digest covers the timestamps in the client table", () => {
    const digests = [1, 2].map((timestamp) => {
      const lone = new Lone(1, { checkpointInterval: 1, pipelineDepth: 1 });
      lone.deliver(...slotOf(0, 1, batchNamed("k", timestamp), 1));
      return lone.said("checkpoint")[0]?.stateDigest;
    });
    expect(digests[0]).to.not.equal(digests[1]);
  });

  it("a checkpoint becomes stable after a quorum of matching votes", () => {
    const { lone, digestAt } = executed(8);
    lone.deliver(checkpointOf(0, 8, digestAt(8)));
    expect(lone.replica.inspect().lowWaterMark).to.equal(0);
    lone.deliver(checkpointOf(2, 8, digestAt(8)));
    expect(lone.replica.inspect().lowWaterMark).to.equal(8);
  });

  it("repeated or conflicting votes don't make a checkpoint stable", () => {
    const { lone, digestAt } = executed(8);
    lone.deliver(
      checkpointOf(0, 8, digestAt(8)),
      checkpointOf(0, 8, digestAt(8)),
      checkpointOf(2, 8, digestOf("x")),
      checkpointOf(3, 8, digestOf("y")),
    );
    expect(lone.replica.inspect().lowWaterMark).to.equal(0);
  });

  it("a replica that signs conflicting checkpoints is accused only once", () => {
    const { lone, digestAt } = executed(8);
    const effects = lone.deliver(...[digestAt(8), digestOf("x"), digestOf("y")].map((digest) => checkpointOf(2, 8, digest)));
    expect(effects.flatMap((effect) => (effect.kind === "evidence" ? [effect.accused] : []))).to.deep.equal([2]);
    expect(droppedIn(effects)).to.deep.equal(["conflicting-vote", "conflicting-vote"]);
  });

  it("a replica counts votes that arrive before it reaches the checkpoint", () => {
    const { digestAt } = executed(8, 2);
    const lone = new Lone(1);
    lone.deliver(...[0, 2, 3].map((id) => checkpointOf(id, 8, digestAt(8))));
    expect(lone.replica.inspect().lowWaterMark).to.equal(0);
    lone.execute(8);
    expect(lone.replica.inspect().lowWaterMark).to.equal(8);
  });

  describe("a checkpoint of a large state (unlike the paper)", () => {
    const WIDE = { batchOperationsMax: 256 };
    const wide = (seq: number) =>
      batchOf(
        requestOf(
          Array.from({ length: 256 }, (_, i) => `set ${seq}-${i} x`),
          0,
          seq,
        ),
      );
    const executedWide = (self: number, count = 8) => {
      const lone = new Lone(self, WIDE);
      for (let seq = 1; seq <= count; seq++) lone.deliver(...slotOf(0, seq, wide(seq), self));
      return lone;
    };
    const digested = (lone: Lone) => {
      let timers = 0;
      for (; lone.timers.has("checkpoint"); timers++) lone.fire("checkpoint");
      return timers;
    };

    it("a replica computes the digest in several steps before it sends the checkpoint", () => {
      const [idle, busy] = [executedWide(1), executedWide(2)];
      expect(idle.said("checkpoint")).to.deep.equal([]);
      expect(digested(idle)).to.be.within(5, 15);
      for (let i = 0; busy.said("checkpoint").length === 0 && i < 15; i++) busy.deliver(requestOf("get x", 1, i + 1));
      expect(busy.said("checkpoint")).to.deep.equal(idle.said("checkpoint"));
      expect(idle.said("checkpoint").map(({ seq }) => seq)).to.deep.equal([8]);
    });

    it("later batches don't change a digest that is still being computed", () => {
      const [straight, on] = [executedWide(1), executedWide(1, 9)];
      digested(straight);
      digested(on);
      expect(on.said("checkpoint")).to.deep.equal(straight.said("checkpoint"));
    });

    it("a replica doesn't fetch the state of a checkpoint whose digest it is still computing", () => {
      const source = executedWide(2);
      digested(source);
      const digest = source.said("checkpoint")[0]?.stateDigest as Digest;
      const lone = executedWide(1);
      lone.deliver(...[0, 2, 3].map((id) => checkpointOf(id, 8, digest)));
      for (let i = 0; i < 2; i++) lone.fire("status");
      expect(lone.said("fetch-state")).to.deep.equal([]);
      digested(lone);
      expect(lone.replica.inspect().lowWaterMark).to.equal(8);
    });

    it("if a crash interrupts the computation of a digest, the replica restarts the computation", () => {
      const lone = executedWide(1);
      const again = lone.restarted();
      for (const each of [lone, again]) digested(each);
      expect(again.replica.inspect().checkpoint.stateDigest).to.equal(lone.said("checkpoint")[0]?.stateDigest);
    });
  });

  describe("a stable checkpoint", () => {
    const stable = () => {
      const { lone, digestAt } = executed(10);
      const effects = lone.deliver(checkpointOf(0, 8, digestAt(8)), checkpointOf(2, 8, digestAt(8)));
      return { lone, digestAt, effects };
    };

    it("advances the low and high water marks", () => {
      const { lowWaterMark, highWaterMark } = stable().lone.replica.inspect();
      expect([lowWaterMark, highWaterMark]).to.deep.equal([8, 24]);
    });

    it("lets a replica discard older slots", () => {
      expect(
        stable()
          .lone.replica.inspect()
          .slots.map(({ seq }) => seq),
      ).to.deep.equal([9, 10]);
    });

    it("makes a replica reject messages outside the new window", () => {
      const { lone, digestAt } = stable();
      expect(droppedIn(lone.deliver(prePrepareOf(0, 8, batchNamed("x"))))).to.deep.equal(["below-window"]);
      expect(droppedIn(lone.deliver(prepareOf(2, 0, 25, digestOf("x"))))).to.deep.equal(["above-window"]);
      expect(droppedIn(lone.deliver(checkpointOf(3, 8, digestAt(8))))).to.deep.equal(["below-window"]);
      expect(droppedIn(lone.deliver(checkpointOf(3, 32, digestOf("x"))))).to.deep.equal(["above-window"]);
      expect(droppedIn(lone.deliver(prePrepareOf(0, 24, batchNamed("x"))))).to.deep.equal([]);
    });

    it("produces exactly one checkpoint-stable effect and survives a restart", () => {
      const { lone, effects, digestAt } = stable();
      expect(effects.filter(({ kind }) => kind === "checkpoint-stable")).to.have.lengthOf(1);
      const stableEffect = effects.find((effect) => effect.kind === "checkpoint-stable");
      expect(stableEffect).to.deep.include({ seq: 8, stateDigest: digestAt(8) });
      const [before, after] = [lone, lone.restarted()].map(({ replica }) => replica.inspect());
      for (const key of ["view", "lastExecuted", "lowWaterMark", "highWaterMark", "checkpoint"] as const)
        expect(after?.[key]).to.deep.equal(before?.[key]);
      const phases = (status: typeof before) =>
        status?.slots.map(({ seq, digest, prepared, committed, executed }) => [seq, digest, prepared, committed, executed]);
      expect(phases(after)).to.deep.equal(phases(before)).and.have.lengthOf(2);
    });
  });

  it("a restarted replica resends the checkpoint that it took before the restart", () => {
    const { lone, digestAt } = executed(8);
    const again = lone.restarted();
    const effects = again.deliver(
      byReplica(2, { kind: "status", view: 0, inView: true, lastExecuted: 8, stableSeq: 0 } as never),
    );
    expect(messagesIn(effects, "checkpoint")).to.deep.equal([{ kind: "checkpoint", seq: 8, stateDigest: digestAt(8) }]);
    again.deliver(checkpointOf(0, 8, digestAt(8)), checkpointOf(2, 8, digestAt(8)));
    expect(again.replica.inspect().lowWaterMark).to.equal(8);
  });

  it("the log stays bounded, however long the cluster runs", () => {
    const cluster = new TestCluster({ config: { checkpointInterval: 4 } });
    let most = 0;
    for (let i = 0; i < 200; i++) {
      cluster.ask(`set k${i % 10} ${i}`);
      most = Math.max(most, ...[0, 1, 2, 3].map((id) => cluster.status(id).slots.length));
    }
    expect(most).to.be.within(2, 8);
    expect(cluster.status(2).lowWaterMark).to.be.at.least(196);
    expect(cluster.disks[2]?.records.length).to.be.lessThan(60);
  });

  it("f liars cannot stop checkpoints from becoming stable", () => {
    const cluster = new TestCluster();
    cluster.meddle = (envelope) => {
      const { message } = envelope.signed;
      if (envelope.from.id !== 3 || message.kind !== "checkpoint") return [envelope];
      return [{ ...envelope, signed: byReplica(3, { ...message, stateDigest: digestOf("lie") }) as typeof envelope.signed }];
    };
    for (let i = 0; i < 20; i++) cluster.ask(`set k ${i}`);
    expect([0, 1, 2].map((id) => cluster.status(id).lowWaterMark)).to.deep.equal([16, 16, 16]);
    expect(cluster.effectsOf(0, "evidence")).to.deep.equal([]);
  });
});
