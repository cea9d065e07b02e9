import type { TraceEvent } from "@bft/core";
import type { Violation } from "@bft/observe";
import { hasRandomNetwork, type Plan, PROBES, scriptedPlans, shrinkSteps, simulate } from "@bft/sim";
import { expect } from "chai";
import { isCarry } from "../../src/shrink/scripted.ts";
import { added, planOf } from "../flaws/play.ts";

/** dBFT 2.0 is stuck if just one of three running replicas gets all responses before its timer fires. */
function stuckByChance(): { readonly plan: Plan; readonly violation: Violation } {
  const calm = planOf(added("dbft-lock", false), {
    script: `
      0 ms  kill 3
      0 ms  client 0 submits "set x a"
      600 ms  end of faults; 0, 1, 2 must finish within 24000 ms`,
  });
  const network = { ...calm.network, delayMsMax: 40, drop: 0.15, duplicate: 0.1, echo: 0.05 };
  for (let seed = 1; seed <= 40; seed++) {
    const plan = { ...calm, seed, network };
    const { violation } = simulate(plan);
    if (violation !== null) return { plan, violation };
  }
  return expect.fail("no seed gets stuck");
}

describe("shrinking a run with a random network", () => {
  let found: ReturnType<typeof stuckByChance>;
  before(() => {
    found = stuckByChance();
  });

  it("can write the fate of every message into the script, so that the same messages arrive at the same times", () => {
    const arrivals = (plan: Plan) => {
      const events: TraceEvent[] = [];
      simulate(plan, (event) => events.push(event));
      return events.flatMap((each) =>
        each.kind === "delivered" ? `${Math.round(each.at)} ${each.from} ${each.to} ${each.id}` : [],
      );
    };
    const exact = scriptedPlans(found.plan).at(-1) as Plan;
    expect(hasRandomNetwork(exact)).to.equal(false);
    expect(arrivals(exact)).to.deep.equal(arrivals(found.plan));
  });

  it("leaves the cause in a few lines of the script, and keeps the time limit", () => {
    const steps = shrinkSteps(found.plan, found.violation, 300, PROBES);
    let step = steps.next();
    while (step.done !== true) step = steps.next(simulate(step.value.candidate).violation);
    const { plan, minimal } = step.value;
    expect([minimal, hasRandomNetwork(plan), plan.heal.withinMs]).to.deep.equal([true, false, 24_000]);
    expect(plan.actions.filter(isCarry)).to.have.length.within(1, 4);
    expect(simulate({ ...plan, seed: plan.seed + 1_000 }).violation?.checker).to.equal("liveness");
    expect(simulate({ ...plan, actions: plan.actions.filter((each) => !isCarry(each)) }).violation).to.equal(null);
  });
});
