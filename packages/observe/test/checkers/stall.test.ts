import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { checkerOf } from "../../src/checkers/checker.ts";
import { Stall } from "../../src/checkers/stall.ts";

/** The events are 10 ms apart, and the run ends at 1,000 ms. */
function explained(...events: readonly UntimedEvent[]): string | null {
  const stall = new Stall();
  const checker = checkerOf("stall", { ...stall.observers, crashed: ({ replica }) => stall.crash(replica) });
  for (const [index, event] of events.entries()) checker.observe({ at: 10 * index, ...event });
  return stall.explain([0, 1, 2], 1_000);
}

const enters = (replica: number, height: number, round: number): UntimedEvent => ({
  kind: "round-entered",
  replica,
  height,
  round,
});
const locks = (replica: number, value: string | null): UntimedEvent => ({ kind: "locked", replica, height: 3, round: 0, value });
const decides = (replica: number, height: number): UntimedEvent => ({ kind: "decided", replica, height, value: "v" });

describe("the report of a stall", () => {
  it("is left to the checker if the replicas report nothing", () => expect(explained()).to.equal(null));

  it("says who is in which round, locked on what, and groups those that are alike", () => {
    const vote: UntimedEvent = { kind: "voted", replica: 2, height: 3, round: 0, phase: "commit", value: "a" };
    expect(explained(decides(2, 2), enters(2, 3, 0), locks(2, "a"), vote, enters(0, 3, 1), enters(1, 3, 1))).to.equal(
      "Nothing new was decided since height 2, at 0 ms. 2 rounds began, the last one at 50 ms. In the end, replicas 0 and 1: at height 3 in round 1; replica 2: at height 3 in round 0, locked on a since round 0, sent commit for a.",
    );
  });

  it("forgets a lock that is given up, lost in a crash, or about a decided height", () => {
    const ends: UntimedEvent[] = [locks(0, null), { kind: "crashed", replica: 1 }, decides(2, 3)];
    expect(explained(locks(0, "a"), locks(1, "a"), locks(2, "a"), ...ends)).to.match(
      /In the end, replicas 0 and 1: at height 3; replica 2: at height 4\.$/,
    );
  });

  it("takes the height from the decisions if a chained engine reports all rounds at height 1", () => {
    const vote: UntimedEvent = { kind: "voted", replica: 2, height: 1, round: 8, phase: "vote", value: "a" };
    const events = [decides(0, 4), enters(0, 1, 8), enters(1, 1, 8), decides(1, 4), enters(2, 1, 8), decides(2, 3), vote];
    expect(explained(...events)).to.include(
      "replicas 0 and 1: at height 5 in round 8; replica 2: at height 4 in round 8, sent vote for a.",
    );
  });

  it("says if the replicas still decide, so that only a request is left out", () => {
    const decisions = Array.from({ length: 100 }, (_, height) => decides(0, height));
    expect(explained(...decisions)).to.match(
      /^The replicas still decide, last height 99 at 990 ms\..*replicas 1 and 2: no report/,
    );
  });
});
