import { capital, truthy } from "@bft/core";
import { harmOf, invariantIn } from "@bft/observe";
import { invariantsOf } from "../run/invariants.js";
import { simulate } from "../run/simulate.js";
import { type Draft, draft, type Ending, WEIGHTS } from "./drafts.js";
import type { Names } from "./names.js";
import { contentDraft, oddLieOf, subjectOf } from "./odd/lies.js";
import type { Plot } from "./plot.js";

/**
 * Adds what any story can have: an odd lie, a broken invariant, and the input at which a replica has crashed.
 * @param last further sentences at its end
 */
export function completed(plot: Plot, names: Names, ending: Ending, last: readonly Draft[]): Ending {
  const lie = oddLieOf(plot, names);
  const lies = lie?.drafts ?? ending.questions.map((each) => contentDraft(plot, names, each));
  const drafts = truthy([...lies, brokenInvariantOf(plot, names), crashOf(plot, names), ...ending.drafts, ...last]);
  return {
    ...ending,
    // The sentences about a stall describe a state, and not one event after another.
    drafts: ending.label === "stuck" ? drafts : drafts.sort((a, b) => a.tick - b.tick),
    views: [...ending.views, ...(lie?.views ?? [])],
    odd: lie?.views ?? [],
    // The votes that follow from a lie are no causes of their own.
    causes: lie?.causes?.length ? [...lie.causes, ...(ending.causes ?? []).filter((each) => !("kind" in each))] : ending.causes,
    questions: ending.questions.toSpliced(lie?.causes === undefined ? 2 : 0, 0, ...(lie?.questions ?? [])),
  };
}

/** A finding of harm leaves out the invariants that its run breaks on the way. This tells the first one. */
function brokenInvariantOf({ plan, violation }: Plot, names: Names): Draft | null {
  const strict = { ...plan, without: plan.without?.filter((name) => invariantIn(name) === null) ?? [] };
  if (harmOf(violation.checker) === null || invariantsOf(strict).length === invariantsOf(plan).length) return null;
  let tick = 0;
  const first = simulate(strict, null, [], { onStep: () => void tick++ }).violation;
  if (first === null || invariantIn(first.checker) === null) return null;
  return draft(capital(names.withNames(first.what)), "fatal", WEIGHTS.vital, tick);
}

function crashOf(plot: Plot, names: Names): Draft | null {
  const step = harmOf(plot.violation.checker) === "crash" ? plot.lastSteps.get(plot.violation.replicas[0] ?? -1) : undefined;
  if (step?.cause == null) return null;
  const { replica, cause } = step;
  const input =
    typeof cause === "string"
      ? `its ${cause} timer`
      : `${subjectOf(plot, names, cause)}, from ${plot.lies(cause.from) ? "liar" : "replica"} ${cause.from}`;
  return draft(`The last input of replica ${replica} is ${input}.`, "fatal", WEIGHTS.vital, plot.end);
}
