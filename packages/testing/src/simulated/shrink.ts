import { setImmediate } from "node:timers/promises";
import { orNull } from "@bft/basics/errors";
import { counted } from "@bft/cluster/base/text";
import { listed } from "@bft/core";
import { symptomOf } from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import { type Plan, PROBES, type ShrinkStep, shrinkSteps, simulate, simulateVariation, throwIfCut } from "@bft/sim";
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
  /** True if no further candidate shall be tried. */
  stopped(): boolean;
  /** Does the runs for one candidate. Null if they were cut short. */
  trying<T>(work: () => T): T | null;
  /** The same for the runs that check the result. Those are still wanted after `stopped`. */
  checking<T>(work: () => T): T | null;
  onProgress?(text: () => string): void;
  /** Called if `shrunkFinding` was stopped or cut short. */
  onUnfinished?(): void;
}

/**
 * Searches for the smallest plan that breaks the same rule. `violationOf` runs each candidate.
 * A candidate without a verdict has no violation, so a stall never shrinks into a run that is merely unconfirmed.
 */
export async function shrunk(
  whole: Plan,
  violation: Violation,
  runsMax: number,
  listener: ShrinkListener,
  violationOf = violationsNear(whole),
): Promise<ShrunkPlan> {
  const steps = shrinkSteps(whole, violation, runsMax, PROBES);
  let latest: Pick<ShrinkStep, "best" | "unproven" | "runs"> = { best: whole, runs: 0 };
  let step = listener.trying(() => steps.next());
  while (step !== null) {
    if (step.done === true) return { ...step.value, interrupted: false };
    const { candidate, best, unproven, runs } = step.value;
    latest = step.value;
    if (listener.stopped()) break;
    listener.onProgress?.(() => `run ${runs + 1} of ${runsMax} · ${sizeText(unproven ?? best)}`);
    step = listener.trying(() => steps.next(violationOf(candidate)));
    await setImmediate();
  }
  const { best, unproven, runs } = latest;
  const isProven = unproven !== undefined && listener.checking(() => violationOf(unproven))?.checker === violation.checker;
  return { plan: isProven ? unproven : best, runs, minimal: false, interrupted: true };
}

const RUNS_FOR_A_FINDING = 500;

/**
 * A smaller run with the same id, or null. A smaller plan can break the same rule because of another bug, so each
 * candidate must keep the symptom. The faults that it needs take several runs to find, so only the last one gets an id.
 */
export async function shrunkFinding(finding: SimulatedFinding, listener: ShrinkListener): Promise<SimulatedFinding | null> {
  const { id, plan, violation, symptom, route } = finding;
  const delivered = listener.trying(() => simulate(plan).stats.delivered);
  if (delivered === null) {
    listener.onUnfinished?.();
    return null;
  }
  const small = await shrunk(plan, violation, RUNS_FOR_A_FINDING, listener, (candidate) => {
    const other = unlessRefused(() => symptomOf(candidate, latestCrashIn, delivered));
    return other?.symptom === symptom ? other.violation : null;
  });
  if (small.interrupted) listener.onUnfinished?.();
  if (small.plan === plan) return null;
  const smaller = listener.checking(() => {
    const last = simulate(small.plan).violation;
    return last && identified({ plan: small.plan, violation: last, route });
  });
  if (smaller === null) listener.onUnfinished?.();
  return smaller?.id === id ? smaller : null;
}

function violationsNear(whole: Plan): (plan: Plan) => Violation | null {
  let delivered: number | undefined;
  return (plan) => {
    const original = delivered ?? simulate(whole).stats.delivered;
    delivered = original;
    return unlessRefused(() => simulateVariation(plan, original)?.violation ?? null);
  };
}

/** Null if the simulator refuses the candidate. */
function unlessRefused<T>(run: () => T): T | null {
  const result = orNull(run);
  throwIfCut();
  return result;
}

export function sizeText({ actions, replicas, liars, twins, clients }: Plan): string {
  return listed([
    counted(actions.length, "action"),
    counted(replicas, "replica"),
    counted(liars.length + twins.length, "liar"),
    counted(clients, "client"),
  ]);
}
