import { endingSoonAfter, PROBES, shrinkSteps, simulate } from "@bft/sim";
import { ask, at, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { ticking } from "./ticking.ts";

const FULL_MS = 384_000;
const STALL = { checker: "liveness", at: FULL_MS, what: "", replicas: [], seq: null };

/** Shrinks a plan with the requests a to h. `recoveryMs` says how long the cluster needs with some of them. */
function shrink(recoveryMs, runsMax = 500) {
  const happens = [..."abcdefgh"].flatMap((key) => at(1, ask(0, key)));
  const network = { delayMsMin: 1, delayMsMax: 1 };
  const whole = worldOf(ticking({ isSpeaking: () => false }).protocol.core.name, 1, { happens, network, withinMs: FULL_MS });
  const keysOf = ({ actions }) => actions.map(({ operations }) => operations).join("");
  const steps = shrinkSteps(whole, STALL, runsMax, PROBES);
  let fullWaits = 0;
  for (let step = steps.next(); ;) {
    const { candidate, plan, best = plan } = step.value;
    expect([best.heal.withinMs, recoveryMs(keysOf(best))], "what would be saved").to.eql([FULL_MS, Infinity]);
    if (step.done) return { keys: keysOf(best), fullWaits };
    const isStuck = recoveryMs(keysOf(candidate)) > candidate.heal.withinMs;
    if (isStuck && candidate.heal.withinMs === FULL_MS) fullWaits += 1;
    step = steps.next(isStuck ? STALL : null);
  }
}

describe("shrinking the stall of a program", () => {
  const slowWithoutG = (ms) => (keys) => (/c.*g/.test(keys) ? Infinity : ms * Number(keys.includes("c")));

  it("waits for the full deadline once", () => {
    expect(shrink(slowWithoutG(0))).to.eql({ keys: "cg", fullWaits: 1 });
  });

  it("goes on with a longer deadline if it has slipped to a slow recovery", () => {
    expect(shrink(slowWithoutG(10_000))).to.eql({ keys: "cg", fullWaits: 1 });
    expect(shrink(slowWithoutG(100_000)).keys).to.equal("cg");
  });

  it("never offers a run that recovers, however few runs it gets", () => {
    for (const runs of [1, 2, 5, 20, 40]) expect(shrink(slowWithoutG(100_000), runs).keys).to.match(/c.*g/);
  });
});

describe("a variation of a program's crash", () => {
  it("ends soon after the crash was due, although it stalls", () => {
    const plan = worldOf(ticking({ isSpeaking: () => false }).protocol.core.name, 1, { withinMs: FULL_MS });
    const shortened = endingSoonAfter(plan, { ...STALL, checker: "broke", at: 2_000 });
    expect(simulate(shortened(plan)).stats.simulatedMs).to.be.within(3_000, 5_000);
    expect(endingSoonAfter(plan, STALL)(plan)).to.equal(plan);
  });
});
