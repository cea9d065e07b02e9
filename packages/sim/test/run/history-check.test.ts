import { codeOperations } from "@bft/core";
import { expect } from "chai";
import { drawPlan } from "../../src/random-plans/draw.ts";
import { historyCheck } from "../../src/run/simulate.ts";

/** The violated checker, if the only request of a run gets an answer that its history doesn't explain. */
function verdictOn(operation: string) {
  const check = historyCheck({ ...drawPlan(1, {}), service: "kv", lyingClients: [] });
  const request = { client: 0, timestamp: 1 };
  check.observe({ at: 1, kind: "invoked", ...request, operations: [operation], readOnly: false });
  check.observe({ at: 2, kind: "answered", ...request, seq: 1, results: [{ ok: true, value: "7" }] });
  return check.finish(3)?.checker ?? null;
}

describe("the simulator's search for a linear order", () => {
  it("leaves out orders for new code even if no client lies, because a refused order uses up a version", () => {
    const [order = ""] = codeOperations(1, "code", "", () => "operator-0");
    expect(["get x", order].map(verdictOn)).to.deep.equal(["linearizability", null]);
  });
});
