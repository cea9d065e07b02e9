import { capital, truthy } from "@bft/core";
import { harmOf, invariantIn } from "@bft/observe";
import { invariantsOf, simulate } from "@bft/sim";
import { certificatesIn, sayingIn } from "../recording/certificates.ts";
import { chainKindOf } from "../recording/declaration.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { type BeatDraft, draft, type LastSection, WEIGHTS } from "./drafts.ts";
import { earlyTimerOf } from "./early-timer.ts";
import type { ReportNames } from "./names.ts";
import { inventedLiesOf } from "./odd/invented.ts";
import { contentDraft, oddLieOf, subjectOf } from "./odd/lies.ts";
import { whyAccepted } from "./questions.ts";

/**
 * Adds what any report can have: an odd lie, a broken invariant, and the input at which a replica has crashed.
 * @param last further sentences at its end
 */
export function completed(slice: TraceSlice, names: ReportNames, ending: LastSection, last: readonly BeatDraft[]): LastSection {
  const [invented, odd] = [inventedLiesOf(slice, names), oddLieOf(slice, names)];
  const stray = strayParentOf(slice, names);
  const lie = odd ?? invented;
  const lies = [
    ...(invented?.drafts ?? []),
    ...(odd?.drafts ?? ending.questions.map((each) => contentDraft(slice, names, each))),
  ];
  const drafts = truthy([
    ...lies,
    stray?.draft,
    brokenInvariantOf(slice, names),
    crashOf(slice, names),
    ...ending.drafts,
    earlyTimerOf(slice, names),
    ...last,
  ]);
  const questions = ending.questions.toSpliced(lie?.causes === undefined ? 2 : 0, 0, ...(lie?.questions ?? []));
  return {
    ...ending,
    // The sentences about a stall describe a state, and not one event after another.
    drafts: ending.label === "stuck" ? drafts : drafts.sort((a, b) => a.tick - b.tick),
    views: [...ending.views, ...(lie?.views ?? [])],
    odd: lie?.views ?? [],
    // The votes that follow from a lie are no causes of their own.
    causes: lie?.causes?.length ? [...lie.causes, ...(ending.causes ?? []).filter((each) => !("kind" in each))] : ending.causes,
    questions: truthy([stray?.question, ...questions]),
  };
}

/** A finding of a fork or stall leaves out the invariants that its run breaks on the way. This tells the first one. */
function brokenInvariantOf({ plan, violation }: TraceSlice, names: ReportNames): BeatDraft | null {
  const strict = { ...plan, without: plan.without?.filter((name) => invariantIn(name) === null) ?? [] };
  if (harmOf(violation.checker) === null || invariantsOf(strict).length === invariantsOf(plan).length) return null;
  let tick = 0;
  const first = simulate(strict, null, [], { onStep: () => void tick++ }).violation;
  if (first === null || invariantIn(first.checker) === null) return null;
  return draft(capital(names.withNames(first.what)), "fatal", WEIGHTS.vital, tick);
}

/** In a declared chain: a block that correct replicas have got, whose certificate is for a rival of its parent. */
function strayParentOf(slice: TraceSlice, names: ReportNames) {
  const blocks = slice.messages.filter(({ kind }) => kind === chainKindOf(slice.protocol));
  const taken = blocks.filter((block) => slice.correct.some((id) => block.taken.has(id)));
  const real = [...taken, ...blocks.filter(({ from }) => !slice.lies(from))];
  const byId = new Map(real.map((block) => [block.details["id"], block]));
  for (const block of taken) {
    const parent = byId.get(block.details["parent"]);
    const certified = certificatesIn(block.details).map((votes) => sayingIn(slice, votes));
    const rivals = certified.filter(({ seq, details }) => seq === parent?.seq && typeof details["id"] === "string");
    const [rival] = rivals;
    if (parent === undefined || rival === undefined || rivals.some(({ details }) => details["id"] === parent.details["id"]))
      continue;
    const subject = names.dated(block, `The ${block.kind} of ${names.replica(block.from, block.view)}`);
    const text = `${subject} names the ${names.dated(parent)} as its parent, but carries a certificate of ${names.dated(rival)}${rival.view === parent.view ? " for another block" : ""}.`;
    const taker = [...block.taken].find(([id]) => !slice.lies(id));
    const question = taker && slice.lies(block.from) && { ...whyAccepted(block, ...taker), isOdd: true };
    return { question, draft: draft(text, "fatal", WEIGHTS.vital, block.tick - 0.25) };
  }
  return null;
}

function crashOf(slice: TraceSlice, names: ReportNames): BeatDraft | null {
  const step = harmOf(slice.violation.checker) === "crash" ? slice.lastSteps.get(slice.violation.replicas[0] ?? -1) : undefined;
  if (step?.cause == null) return null;
  const { replica, cause } = step;
  const input =
    typeof cause === "string"
      ? `its ${cause} timer`
      : `${subjectOf(slice, names, cause)}, from ${slice.lies(cause.from) ? "liar" : "replica"} ${cause.from}`;
  return draft(`The last input of replica ${replica} is ${input}.`, "fatal", WEIGHTS.vital, slice.end);
}
