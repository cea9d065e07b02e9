import { setImmediate } from "node:timers/promises";
import { orNull } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { getOrCreate, listed, sameItems } from "@bft/core";
import { signatureOf, symptomOf } from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import {
  endingSoonAfter,
  isStallOfProgram,
  type Plan,
  PROBES,
  type ShrinkStep,
  shrinkSteps,
  simulate,
  simulateVariation,
  throwIfCut,
  withBriefLimit,
  withLimitOf,
} from "@bft/sim";
import { latestCrashIn } from "../user-code/custom-code.ts";
import { identified, type SimulatedFinding } from "./finding.ts";

/** The smallest plan that shrinking has reached. */
export interface ShrunkPlan {
  readonly plan: Plan;
  /** How that plan ends with its full time limit. */
  readonly violation: Violation;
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
  violationOf = violationsNear(whole, violation),
): Promise<ShrunkPlan> {
  const steps = shrinkSteps(whole, violation, runsMax, PROBES);
  const violations = new WeakMap([[whole, violation]]);
  const judge = (candidate: Plan) => {
    const found = violationOf(candidate);
    if (found !== null) violations.set(candidate, found);
    return found;
  };
  let latest: Pick<ShrinkStep, "best" | "unproven" | "runs"> = { best: whole, runs: 0 };
  let step = listener.trying(() => steps.next());
  while (step !== null) {
    if (step.done === true) return { ...step.value, interrupted: false };
    const { candidate, best, unproven, runs } = step.value;
    // The run with the full limit is the longest of all, so it must not be cut short only to begin again.
    const isConfirmation = candidate === unproven;
    latest = isConfirmation ? { best, runs } : step.value;
    if (listener.stopped() && !isConfirmation) break;
    const task = isConfirmation ? "confirming the stall" : `run ${runs + 1} of ${runsMax}`;
    listener.onProgress?.(() => `${task} · ${sizeText(unproven ?? best)}`);
    step = listener[isConfirmation ? "checking" : "trying"](() => steps.next(judge(candidate)));
    await setImmediate();
  }
  const { best, unproven, runs } = latest;
  const isProven = unproven !== undefined && listener.checking(() => judge(unproven))?.checker === violation.checker;
  const plan = isProven ? unproven : best;
  return { plan, violation: violations.get(plan) ?? violation, runs, minimal: false, interrupted: true };
}

/** The time for shrinking usually ends first. */
const RUNS_FOR_A_FINDING = 2_000;

/** `smaller` is the plan with its id, which can differ from the original's. Null if there was no time to find it. */
export type ShrunkFinding = ShrunkPlan & Readonly<{ smaller: SimulatedFinding | null }>;

/**
 * A smaller plan can break the same rule because of another bug, so each candidate must keep the symptom. The faults
 * that it needs take several runs to find, so only the last one gets an id. If that id differs, a second, slower search
 * checks those faults for each candidate.
 */
export async function shrunkFinding(
  finding: SimulatedFinding,
  listener: ShrinkListener,
  runsMax = RUNS_FOR_A_FINDING,
): Promise<ShrunkFinding> {
  const { plan, violation, route } = finding;
  const sameIn = isStallOfProgram(plan, violation) ? stallsLike(finding) : violationsLike(finding);
  async function searchWith(judge: CandidateJudge): Promise<ShrunkFinding> {
    const small = await shrunk(plan, violation, runsMax, listener, (candidate) => unlessRefused(() => judge(candidate)));
    const run = { plan: small.plan, violation: small.violation, route };
    return { ...small, smaller: small.plan === plan ? finding : listener.checking(() => identified(run)) };
  }

  const first = await searchWith(sameIn);
  if (first.smaller === null || first.smaller.id === finding.id || listener.stopped()) return first;
  return searchWith((candidate) => {
    const found = sameIn(candidate);
    return found && sameItems(signatureOf(candidate, found, latestCrashIn).needs, finding.needs) ? found : null;
  });
}

/** Runs a candidate, and returns its violation if that counts. */
type CandidateJudge = (candidate: Plan) => Violation | null;

function violationsLike({ plan, violation, symptom }: SimulatedFinding): CandidateJudge {
  const shortened = endingSoonAfter(plan, violation);
  let delivered: number | undefined;
  return (candidate) => {
    delivered ??= simulate(plan).stats.delivered;
    const other = symptomOf(shortened(candidate), latestCrashIn, delivered);
    return other?.symptom === symptom ? other.violation : null;
  };
}

/** The symptom of a stall depends on how long it has lasted, so this compares runs with the same limit. */
function stallsLike({ plan, symptom }: SimulatedFinding): CandidateJudge {
  const originals = new Map<number | undefined, string>();
  return (candidate) => {
    const { withinMs } = candidate.heal;
    const isInFull = withinMs === plan.heal.withinMs;
    const sought = isInFull
      ? symptom
      : getOrCreate(originals, withinMs, () => symptomOf(withLimitOf(candidate, plan))?.symptom ?? symptom);
    // The symptom in an id is that of the brief limit.
    const compared = isInFull ? withBriefLimit(candidate) : candidate;
    const other = symptomOf(compared);
    if (other === null || other.symptom !== sought) return null;
    return compared === candidate ? other.violation : simulate(candidate).violation;
  };
}

function violationsNear(whole: Plan, violation: Violation): CandidateJudge {
  // The stall of a program is as long as a run gets, and to measure it would take as long as many candidates.
  let delivered = isStallOfProgram(whole, violation) ? Number.POSITIVE_INFINITY : undefined;
  const shortened = endingSoonAfter(whole, violation);
  return (plan) => {
    const original = delivered ?? simulate(whole).stats.delivered;
    delivered = original;
    return unlessRefused(() => simulateVariation(shortened(plan), original)?.violation ?? null);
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
    counted(new Set([...liars.map(({ replica }) => replica), ...twins]).size, "liar"),
    counted(clients, "client"),
  ]);
}
