import { type ReplicaId, replicaPrincipal } from "@bft/core";
import { expect } from "chai";
import { batchOf, commitOf, prePrepareOf, prepareOf, requestOf } from "../support/forge.ts";
import { droppedIn, Lone, messagesIn } from "../support/lone.ts";

const requests = (count: number) => Array.from({ length: count }, (_, i) => requestOf(`set x ${i}`, i % 2, i + 1));
const FOUR = batchOf(...requests(4));
const FORGED = batchOf(...requests(3), { ...requestOf("set x 9", 1, 9), signature: new Uint8Array(64) });
const prepared = (effects: ReturnType<Lone["deliver"]>) => messagesIn(effects, "prepare").length;

describe("TOCS '02: requests are authentic if f+1 replicas vouch for them", () => {
  it("the first f backups check every signature", () => {
    const lone = new Lone(1);
    expect(prepared(lone.deliver(prePrepareOf(0, 1, FOUR)))).to.equal(1);
    expect(droppedIn(lone.deliver(prePrepareOf(0, 2, FORGED)))).to.deep.equal(["request-signature-invalid"]);
  });

  it("each backup after the first f waits for votes from f other backups (unlike the paper)", () => {
    for (const vote of [prepareOf(1, 0, 1, FOUR.digest), commitOf(3, 0, 1, FOUR.digest)]) {
      const lone = new Lone(2);
      const effects = lone.deliver(prePrepareOf(0, 1, FOUR));
      expect(prepared(effects)).to.equal(0);
      expect(
        effects.some((effect) => effect.kind === "persist"),
        "a waiting batch is not accepted yet",
      ).to.equal(false);
      const after = lone.deliver(vote);
      expect(prepared(after)).to.equal(1);
      expect(after.some((effect) => effect.kind === "cancel-timer" && effect.timer === "vouch")).to.equal(true);
    }
  });

  it("if f = 2, a backup waits for votes from two other backups", () => {
    const lone = new Lone(3, { replicas: 7, faults: 2 });
    lone.deliver(prePrepareOf(0, 1, FOUR, 0));
    expect(prepared(lone.deliver(prepareOf(1, 0, 1, FOUR.digest)))).to.equal(0);
    expect(prepared(lone.deliver(prepareOf(1, 0, 1, FOUR.digest)))).to.equal(0);
    expect(prepared(lone.deliver(commitOf(1, 0, 1, FOUR.digest)))).to.equal(0);
    expect(prepared(lone.deliver(commitOf(0, 0, 1, FOUR.digest)))).to.equal(0);
    expect(prepared(lone.deliver(prepareOf(2, 0, 1, FOUR.digest)))).to.equal(1);
  });

  it("a vote for one batch doesn't vouch for another", () => {
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 1, FOUR));
    expect(prepared(lone.deliver(prepareOf(1, 0, 1, FORGED.digest)))).to.equal(0);
  });

  it("a vote that arrives before the pre-prepare still vouches for the batch", () => {
    const lone = new Lone(2);
    lone.deliver(prepareOf(1, 0, 1, FOUR.digest));
    expect(prepared(lone.deliver(prePrepareOf(0, 1, FOUR)))).to.equal(1);
  });

  it("a backup votes immediately if it has at most one signature left to check", () => {
    const few = new Lone(2);
    expect(prepared(few.deliver(prePrepareOf(0, 1, batchOf(...requests(1)))))).to.equal(1);
    const known = new Lone(2);
    known.deliver(...requests(4).slice(0, 3));
    expect(prepared(known.deliver(prePrepareOf(0, 1, FOUR)))).to.equal(1);
  });

  it("after a timeout, a backup checks all signatures itself", () => {
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 1, FOUR));
    expect(prepared(lone.fire("vouch"))).to.equal(1);
    expect(prepared(lone.deliver(prePrepareOf(0, 2, batchOf(...requests(8).slice(4)))))).to.equal(1);
  });

  it("a backup spends at most half of the view-change timeout waiting for votes", () => {
    const waits = (viewChangeTimeoutMs: number) => {
      const lone = new Lone(2, { viewChangeTimeoutMs });
      lone.deliver(prePrepareOf(0, 1, FOUR));
      return lone.timers.get("vouch");
    };
    expect([waits(1000), waits(30)]).to.deep.equal([24, 15]);
  });

  it("a backup temporarily ignores a primary that proposed a forged request", () => {
    const lone = new Lone(2);
    expect(droppedIn(lone.deliver(prePrepareOf(0, 1, FORGED)))).to.deep.equal([]);
    expect(droppedIn(lone.fire("vouch"))).to.deep.equal(["request-signature-invalid"]);
    expect(lone.replica.inspect().slots).to.deep.equal([]);
    expect(droppedIn(lone.deliver(prePrepareOf(0, 1, FORGED)))).to.deep.equal(["budget-exceeded"]);
    lone.fire("status");
    expect(droppedIn(lone.deliver(prePrepareOf(0, 1, FORGED)))).to.deep.equal(["request-signature-invalid"]);
  });

  it("a backup drops a repeated pre-prepare while it waits for votes", () => {
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 1, FOUR));
    expect(lone.replica.reasonToDrop(replicaPrincipal(0 as ReplicaId), prePrepareOf(0, 1, FOUR).message)).to.equal("duplicate");
  });

  it("if the view changes, a backup discards a batch that is waiting for votes", () => {
    const lone = new Lone(2);
    lone.deliver(prePrepareOf(0, 1, FORGED));
    lone.enter(1);
    expect(lone.replica.inspect().retained.batches).to.equal(0);
    expect(droppedIn(lone.fire("vouch"))).to.deep.equal([]);
  });
});
