import { setImmediate } from "node:timers/promises";
import { orNull } from "@bft/modules";
import type { Violation } from "@bft/observe";
import { type Plan, PROBES, shrinkSteps, simulate, simulateVariation } from "@bft/sim";
import type { Signals } from "../command-line/signals.js";
import { ProgressLine, sizeText } from "./lines.js";

export interface Shrinking {
  readonly plan: Plan;
  readonly runs: number;
  /** False if smaller plans were still untried. */
  readonly minimal: boolean;
  readonly interrupted: boolean;
}

/** Searches for the smallest plan that breaks the same rule, and shows its progress. */
export async function shrunk(
  whole: Plan,
  violation: Violation,
  runsMax: number,
  signals: Pick<Signals, "stopped">,
  violationOf = violationsNear(whole),
): Promise<Shrinking> {
  const line = new ProgressLine();
  const steps = shrinkSteps(whole, violation, runsMax, PROBES);
  try {
    let step = steps.next();
    while (step.done !== true) {
      const { candidate, best, unproven, runs } = step.value;
      if (signals.stopped()) {
        const isProven = unproven !== undefined && violationOf(unproven)?.checker === violation.checker;
        return { plan: isProven ? unproven : best, runs, minimal: false, interrupted: true };
      }
      line.update(() => `run ${runs + 1} of ${runsMax} · ${sizeText(unproven ?? best)}`);
      step = steps.next(violationOf(candidate));
      await setImmediate();
    }
    return { ...step.value, interrupted: false };
  } finally {
    line.clear();
  }
}

function violationsNear(whole: Plan): (plan: Plan) => Violation | null {
  const { delivered } = simulate(whole).stats;
  return (plan) => orNull(() => simulateVariation(plan, delivered)?.violation ?? null);
}
