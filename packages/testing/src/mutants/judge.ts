import { withoutFiller } from "@bft/basics/format";
import { possibleNeeds } from "@bft/counterexamples";
import { harmOf, riskOf, type Violation } from "@bft/observe";
import type { Finding } from "@bft/search";
import { changeablePlan, keptTranscript, outlastsFaults, type Plan, replayOf, type SimulationReport, simulate } from "@bft/sim";
import { idOf } from "../folder/ids.ts";
import { ANY_FAULTS } from "../folder/known.ts";
import { identified } from "../simulated/finding.ts";
import type { MutantFate } from "./report.ts";

/**
 * Whether a known finding might be behind this one. The faults that it needs don't count, because a mutant can reach
 * the same bug with other faults. And a known violation can break any invariant on its way.
 */
export function mightBeKnown(failure: Finding, known: ReadonlySet<string>): boolean {
  const { checker } = failure.violation;
  if (known.size === 0) return false;
  if (riskOf(checker) !== null) return true;
  const { symptom, formerSymptoms = [] } = identified(failure);
  const ids = [symptom, ...formerSymptoms].flatMap((each) =>
    possibleNeeds().map((needs) => idOf({ checker, symptom: each, needs })),
  );
  return ids.some((id) => known.has(id) || known.has(id + ANY_FAULTS));
}

/** The same run with another protocol, if it breaks the same rule there. */
export function sameFailureOf(protocol: string, failure: Finding): Finding | "unconfirmed" | null {
  const { plan, violation, unconfirmed } = runWith(protocol, failure);
  // An unconfirmed run has broken no rule of safety, so it leaves only a stall in doubt.
  if (unconfirmed !== undefined && harmOf(failure.violation.checker) === "stall") return "unconfirmed";
  return violation?.checker === failure.violation.checker ? { plan, violation } : null;
}

/** Only the transcript of a livelock tells whether another protocol leaves its script, and so deserves more time. */
function runWith(protocol: string, { plan, violation }: Finding): SimulationReport {
  if (!outlastsFaults(plan)) return simulate({ ...changeablePlan(plan, violation), protocol });
  const transcript = keptTranscript("", plan, violation);
  return replayOf({ ...transcript, plan: { ...transcript.plan, protocol } }).report;
}

/**
 * The run in a form that is fair to other mutants, or null. The time limit of a livelock suits only its own mutant,
 * and a lie in bytes can contain votes that another mutant never casts.
 */
export function planToShare({ plan, violation }: Finding): Plan | null {
  const worded = outlastsFaults(plan) ? null : changeablePlan(plan, violation);
  return worded?.actions.some((action) => action.kind === "tell" && "payload" in action) ? null : worded;
}

/** Any run that reaches an exception shows it, so that says nothing about the search. */
export function endingOf({ checker, what }: Violation, hasFaults: boolean): Omit<MutantFate, "searched"> {
  const harm = harmOf(checker);
  if (harm === "crash") return { state: "throws", by: null, reason: what };
  return { state: hasFaults ? "caught" : "faultless", by: harm ?? checker, reason: withoutFiller(what) };
}
