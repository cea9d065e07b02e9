import { expect } from "chai";
import { CALM, drawPlan, simulateVariation } from "../../src/index.ts";

describe("a variation of a run", () => {
  it("is given up if it is far longer than its original, and otherwise runs to its end", () => {
    const plan = drawPlan(1, { ...CALM, protocol: "pbft", f: 3, requests: 300, trouble: 30_000, mode: "random", scene: "none" });
    const whole = simulateVariation(plan, 100_000);
    expect(whole?.violation).to.equal(null);
    expect(whole?.stats.delivered).to.be.above(20_000);
    expect(simulateVariation(plan, 100)).to.equal(null);
  }).timeout(300_000);
});
