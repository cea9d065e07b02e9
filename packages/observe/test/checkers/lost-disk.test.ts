import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { check, FACTS, starts, votes } from "./support/trace.ts";

describe("the checker for lost disks", () => {
  const lost: UntimedEvent = { kind: "disk-lost", replica: 3 };
  const begins = (replica: number, epoch: number): UntimedEvent => ({ kind: "epoch-began", replica, epoch, seq: 0 });

  it("reports a replica that votes in an epoch from before it lost its disk", () => {
    expect(check(FACTS, lost, starts(3, { abstaining: true }), votes("prepare", 3, 1, "A"))).to.match(
      /^lost-disk: replica 3 sent a prepare/,
    );
    const second = [begins(0, 1), lost, starts(3, { abstaining: true }), votes("prepare", 3, 1, "A", { view: 1_000_001 })];
    expect(check(FACTS, ...second)).to.match(/^lost-disk: replica 3 sent a prepare in view 1:1/);
  });

  it("lets it vote in a later epoch", () => {
    expect(
      check(FACTS, lost, starts(3, { abstaining: true }), begins(0, 1), votes("prepare", 3, 1, "A", { view: 1_000_001 })),
    ).to.equal("holds");
  });
});
