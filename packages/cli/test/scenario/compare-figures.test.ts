import type { Outcome } from "@bft/sim/scenario";
import { expect } from "chai";
import { figuresOf } from "../../src/scenario/compare-lines.ts";
import { OUTCOME } from "./outcome.ts";

function outcome(latencies: readonly (number | null)[], rest: Partial<Outcome> = {}): Outcome {
  return {
    ...OUTCOME,
    requests: latencies.map((latencyMs, index) => ({
      step: index + 1,
      name: null,
      client: null,
      operations: ["get x"],
      submittedAt: 0,
      answer: latencyMs === null ? null : { results: [], seq: 1, latencyMs },
    })),
    cost: { messages: 30, operations: 4, lies: 0 },
    ...rest,
  };
}

describe("the comparison of protocols", () => {
  it("computes the median latency of the answered requests", () => {
    expect(figuresOf(outcome([9, null, 5, 30]))).to.deep.equal({
      messagesPerOperation: 7.5,
      medianLatencyMs: 9,
      answered: 3,
      requests: 4,
      found: [],
    });
    expect(figuresOf(outcome([4, 10])).medianLatencyMs).to.equal(7);
  });

  it("lists only the first violation that each checker found", () => {
    const violation = (checker: string, what: string) => ({ checker, what, at: 0, replicas: [], seq: null });
    const { found } = figuresOf(
      outcome([], { violations: [violation("agreement", "a"), violation("validity", "b"), violation("agreement", "c")] }),
    );
    expect(found).to.deep.equal([
      { checker: "agreement", what: "a" },
      { checker: "validity", what: "b" },
    ]);
  });
});
