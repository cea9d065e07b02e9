import { setImmediate } from "node:timers/promises";
import { orNull } from "@bft/basics/errors";
import { counted } from "@bft/cluster/base/text";
import { listed } from "@bft/core";
import { symptomOf } from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import { type Plan, PROBES, shrinkSteps, simulate, simulateVariation } from "@bft/sim";
import { latestCrashIn } from "../user-code/custom-code.js";
import { identified, type SimulatedFinding } from "./finding.js";

/** The smallest plan that shrinking has reached. */
export interface ShrunkPlan {
  readonly plan: Plan;
  readonly runs: number;
  /** False if smaller plans were still untried. */
  readonly minimal: boolean;
  readonly interrupted: boolean;
}

/** Who follows the shrinking, and can end it. */
export interface ShrinkListener {
  stopped(): boolean;
  onProgress?(text: () => string): void;
}

/** Searches for the smallest plan that breaks the same rule. `violationOf` runs each candidate. */
export async function shrunk(
  whole: Plan,
  violation: Violation,
  runsMax: number,
  listener: ShrinkListener,
  violationOf = violationsNear(whole),
): Promise<ShrunkPlan> {
  const steps = shrinkSteps(whole, violation, runsMax, PROBES);
  let step = steps.next();
  while (step.done !== true) {
    const { candidate, best, unproven, runs } = step.value;
    if (listener.stopped()) {
      const isProven = unproven !== undefined && violationOf(unproven)?.checker === violation.checker;
      return { plan: isProven ? unproven : best, runs, minimal: false, interrupted: true };
    }
    listener.onProgress?.(() => `run ${runs + 1} of ${runsMax} · ${sizeText(unproven ?? best)}`);
    step = steps.next(violationOf(candidate));
    await setImmediate();
  }
  return { ...step.value, interrupted: false };
}

const RUNS_FOR_A_FINDING = 500;

/**
 * A smaller run with the same id, or null. A smaller plan can break the same rule because of another bug, so each
 * candidate must keep the symptom. The faults that it needs take several runs to find, so only the last one gets an id.
 */
export async function shrunkFinding(finding: SimulatedFinding, listener: ShrinkListener): Promise<SimulatedFinding | null> {
  const { id, plan, violation, symptom, route } = finding;
  const { delivered } = simulate(plan).stats;
  const small = await shrunk(plan, violation, RUNS_FOR_A_FINDING, listener, (candidate) => {
    const other = orNull(() => symptomOf(candidate, latestCrashIn, delivered));
    return other?.symptom === symptom ? other.violation : null;
  });
  const last = small.plan === plan ? null : simulate(small.plan).violation;
  const smaller = last && identified({ plan: small.plan, violation: last, route });
  return smaller?.id === id ? smaller : null;
}

function violationsNear(whole: Plan): (plan: Plan) => Violation | null {
  const { delivered } = simulate(whole).stats;
  return (plan) => orNull(() => simulateVariation(plan, delivered)?.violation ?? null);
}

export function sizeText({ actions, replicas, liars, twins, clients }: Plan): string {
  return listed([
    counted(actions.length, "action"),
    counted(replicas, "replica"),
    counted(liars.length + twins.length, "liar"),
    counted(clients, "client"),
  ]);
}
