import type { TraceEvent } from "@bft/core";
import type { LoggedProgress } from "@bft/replica";
import { expect } from "chai";
import { LogEnds } from "../../src/check/log-ends.ts";

/** The others have executed the batches 1 to 4, and the last one much later. */
function isWhole(traced: number, lastExecuted: number, isClosed: boolean, lastDigest = `${lastExecuted}`): boolean {
  const ends = new LogEnds();
  for (const [index, at] of [0, 10, 20, 60_000].entries())
    ends.observe({ kind: "executed", at, replica: 1, seq: index + 1, digest: `${index + 1}` } as TraceEvent);
  const slots = [{ seq: lastExecuted, digest: lastDigest, executed: true }];
  return ends.isWhole(traced, { lastExecuted, isClosed, slots } as unknown as LoggedProgress);
}

describe("the trace of a replica that doesn't run", () => {
  it("must go as far as its log after a clean stop", () => {
    expect([isWhole(3, 3, true), isWhole(2, 3, true)]).to.deep.equal([true, false]);
  });

  it("may lack the last moment before a kill, but no more", () => {
    expect([isWhole(1, 3, false), isWhole(1, 4, false)]).to.deep.equal([true, false]);
  });

  it("may not lack a batch that differs from that of the others", () => {
    expect(isWhole(2, 3, false, "another")).to.equal(false);
  });
});
