import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { drawPlan, type Plan, simulate, simulating } from "@bft/sim";
import { expect } from "chai";
import { findingIn } from "../src/driver/finding.ts";
import { Sampler } from "../src/samplers/sampler.ts";

class OnePlan extends Sampler {
  readonly counts = {};
  readonly #plan: Plan;

  constructor(plan: Plan) {
    super(plan.protocol);
    this.#plan = plan;
  }

  protected run() {
    return findingIn(this.#plan);
  }
}

describe("a paused run", () => {
  it("ends as it would have without pauses, although other runs have used them", () => {
    const plans = [1, 2].map((seed) => drawPlan(seed, { protocol: "tendermint", f: 1, size: "small" }));
    const runs = plans.map((plan) => simulating(plan));
    const reports: unknown[] = [null, null];
    let turns = 0;
    for (; reports.includes(null); turns++)
      for (const [index, run] of runs.entries()) {
        const { done, value } = run.next();
        if (done === true) reports[index] ??= value;
      }
    expect(turns).to.be.greaterThan(2);
    expect(reports).to.deep.equal(plans.map((plan) => simulate(plan)));
  });

  it("says that it looks like a stall, and still goes on to its verdict", () => {
    addProtocol("./paused.js", FLAWED["tendermint-draft"]?.(false) as CustomProtocol);
    const search = viewSearchFor({ protocol: "./paused.js", f: 1 }, { seed: 1 });
    let stall: Finding | null = null;
    // A dead end is over before the first pauses.
    while (stall?.violation.witness?.kind !== "loop") stall = search.next();
    const sampler = new OnePlan(stall.plan);
    const stalling: boolean[] = [];
    let found = sampler.next();
    for (; found === null; found = sampler.next()) stalling.push(sampler.stalling !== null);
    expect([stalling[0], stalling.at(-1)]).to.deep.equal([false, true]);
    expect(found.violation).to.deep.equal(stall.violation);
  });
});
