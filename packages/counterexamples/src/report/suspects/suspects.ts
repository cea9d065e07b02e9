// Chooses the suspects. They are the best line, and up to two more that are nearly as good. The next best lines behind
// the same steps follow as their context, above all the declarations that a suspect reads, the conditions under which
// it stands, and the definitions of the thresholds in all those.
import { range, truthy } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import type { Quote, Suspect } from "../counterexample.ts";
import { type BeatDraft, draft, type SourceQuestion, WEIGHTS } from "../drafts.ts";
import { placeOf } from "../evaluations.ts";
import type { ReportNames } from "../names.ts";
import type { Tracer } from "../tracer.ts";
import { shownComparisonOf, thresholdsBehind } from "./comparisons.ts";
import type { RuleHabits } from "./habits.ts";
import { inquire } from "./inquiry.ts";
import { type Candidate, candidatesOf } from "./ranking.ts";
import { reasonFor } from "./reasons.ts";
import type { Technique } from "./techniques.ts";
import { restartText, resultText } from "./values.ts";

const SUSPECTS_MAX = 3;
/** Of all suspects together. */
const LINES_MAX = 7;
/** A further suspect may have so many points fewer than the first one. */
const MARGIN = 1.5;
/** The same for a line of context. */
const CONTEXT_MARGIN = 2;
/** The definitions of thresholds come on top of the other lines. */
const THRESHOLDS_MAX = 2;
/** What a line loses for each suspect about the same sort of step, because the mistake can be in another one. */
const SAME_STEP = 0.5;
/** What a line of context gains if a suspect reads it or stands under it, or if the replica stops at it. */
const BESIDE_SUSPECT = 1;
/** A line with fewer points is not worth quoting. */
const SCORE_MIN = 0.5;

/** The suspects, and the same as the beats of a scene. */
export type SuspectSection = Readonly<{ suspects: readonly Suspect[]; drafts: readonly BeatDraft[] }>;

export function suspectsOf(
  slice: TraceSlice,
  names: ReportNames,
  questions: readonly SourceQuestion[],
  tracer: Tracer,
  without: readonly Technique[],
): SuspectSection {
  const uses = (technique: Technique) => !without.includes(technique);
  const inquiry = inquire(slice, names, questions, tracer, uses);
  const all = candidatesOf(names, inquiry, uses("writes"));
  const candidates = all.filter((each) => each.score >= SCORE_MIN && !isMereName(each));
  const mains = mainLinesAmong(candidates);
  const context = withThresholds(contextAmong(candidates, mains), mains, all);
  const parts = mains.map((main, index) => {
    const { question, source } = main;
    const own = context.filter((each) => ownerOf(each, mains) === main);
    const quotes = [main, ...own].map((each) => {
      const quote = quoteOf(names, inquiry.habits, each, context.indexOf(each) + 1);
      const isEarlier = each.field !== null && main.field === null;
      const where = truthy([each.question !== question && `at replica ${each.question.replica}`, isEarlier && "(earlier)"]);
      return { ...quote, value: quote.value && [quote.value, ...where].join(" ") };
    });
    const lines = quotes.sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line);
    const suspect = { file: source.path, line: source.line, why: reasonFor(main, mains.slice(0, index)), lines };
    // The lines have read the memory before their step. What a replica fails to do, it still fails to do at the end.
    return { suspect, drafts: draftsOf(suspect, slice.end, question.did === "skip" ? slice.end : question.tick - 1) };
  });
  return { suspects: parts.map(({ suspect }) => suspect), drafts: parts.flatMap(({ drafts }) => drafts) };
}

/** The quote of a statement goes on into its further lines. The two sides of a dispute can both quote a line. */
function overlap(one: Candidate, other: Candidate): boolean {
  const areSides = one.isParting && other.isParting && one.question !== other.question;
  const [a, b] = [one.source, other.source];
  return !areSides && a.path === b.path && a.line <= b.lastLine && b.line <= a.lastLine;
}

/** A line that only names an object, such as the memory itself, tells nothing. */
function isMereName({ evaluation: { role, value, written }, distance }: Candidate): boolean {
  return role === "plain" && typeof value === "object" && written.size === 0 && distance > 0;
}

function extended(chosen: readonly Candidate[], candidates: readonly Candidate[], most: number): readonly Candidate[] {
  const all = [...chosen];
  for (const each of candidates) if (all.length < most && !all.some((other) => overlap(each, other))) all.push(each);
  return all;
}

function mainLinesAmong(candidates: readonly Candidate[]): readonly Candidate[] {
  const topicOf = ({ question }: Candidate) => `${question.did} ${question.name}`;
  let mains: readonly Candidate[] = [];
  for (const count of range(SUSPECTS_MAX, 1)) {
    const topics = mains.map(topicOf);
    const scoreOf = (line: Candidate) => line.score - SAME_STEP * topics.filter((topic) => topic === topicOf(line)).length;
    const ranked = candidates.toSorted((a, b) => scoreOf(b) - scoreOf(a));
    const isNew = ({ source }: Candidate) => mains.every((main) => main.source !== source);
    const isClose = (line: Candidate) => scoreOf(line) >= (mains[0]?.score ?? 0) - MARGIN;
    mains = extended(mains, ranked.filter(isNew).filter(isClose), count);
  }
  return mains;
}

function isBeside({ question, source, isParting, distance }: Candidate, main: Candidate): boolean {
  if (source === main.source) return isParting && main.isParting;
  const { inputs, conditions } = main.evaluation;
  const isObstacle = question.did === "skip" && distance === 0;
  return question === main.question && (isObstacle || [...inputs, ...conditions].some((each) => each.source() === source));
}

function ownerOf(line: Candidate, mains: readonly Candidate[]): Candidate | undefined {
  return mains.find((main) => isBeside(line, main)) ?? mains.find(({ question }) => question === line.question);
}

function contextAmong(candidates: readonly Candidate[], mains: readonly Candidate[]): readonly Candidate[] {
  const scoreOf = (line: Candidate) => line.score + (mains.some((main) => isBeside(line, main)) ? BESIDE_SUSPECT : 0);
  // The timer that has caused an earlier step holds no replica back.
  const isTelling = ({ evaluation, field }: Candidate) => field === null || !evaluation.isTimed;
  // An early return that compares no numbers usually only picks out another kind of message.
  const isDispatch = ({ link, evaluation, isRare }: Candidate) =>
    link === "guard" && !isRare && evaluation.comparisons.length + evaluation.fields.size + evaluation.inputs.length === 0;
  const owned = candidates.filter((line) => isTelling(line) && !isDispatch(line) && ownerOf(line, mains) !== undefined);
  const ranked = owned
    .filter((line) => scoreOf(line) >= (mains[0]?.score ?? 0) - CONTEXT_MARGIN)
    .sort((a, b) => scoreOf(b) - scoreOf(a));
  return extended(mains, ranked, LINES_MAX).slice(mains.length);
}

/** A threshold is often defined far from its use, by a line that every run takes in the same way. */
function withThresholds(context: readonly Candidate[], mains: readonly Candidate[], all: readonly Candidate[]) {
  const definitions = [...mains, ...context].flatMap(({ evaluation, question }) => {
    const behind = [evaluation, ...evaluation.conditions.slice(-1)].flatMap(thresholdsBehind);
    return all.filter((each) => each.question === question && behind.includes(each.evaluation));
  });
  return extended([...mains, ...context], definitions, LINES_MAX + THRESHOLDS_MAX).slice(mains.length);
}

function quoteOf(names: ReportNames, habits: RuleHabits, { evaluation, source, question }: Candidate, rank: number): Quote {
  const { file, line, code, breaks } = source;
  const quote = { file, line, code, rank, ...(breaks.length > 0 && { breaks }) };
  const restart = question.calls.find(
    ({ did, stack, about }) => did === "wait" && stack[0] === evaluation && about?.["before"] !== undefined,
  );
  if (restart !== undefined) return { ...quote, value: restartText(restart) };
  // In `if (a) return b;`, the value is that of the condition.
  const shown = evaluation.conditions.find((each) => placeOf(each.source()) === placeOf(source)) ?? evaluation;
  const isCompared = rank === 0 || thresholdsBehind(shown).length > 0;
  const comparison = isCompared ? shownComparisonOf(names, habits, shown) : null;
  const value = truthy([resultText(names, shown, comparison?.sides), comparison?.sides]).join("; ");
  return { ...quote, value: value || null, ...(comparison && { focus: comparison.focus }) };
}

function draftsOf({ file, line, why, lines }: Suspect, tick: number, shownAt: number): readonly BeatDraft[] {
  const quotes = lines.map((quote) => {
    const text = `${placeOf(quote)}: ${quote.code}${quote.value === null ? "" : ` gives ${quote.value}`}`;
    return { ...draft(text, "rule", WEIGHTS.vital, tick), quote };
  });
  return [draft(`Suspect ${file}:${line}: ${why}`, "plain", WEIGHTS.vital, tick), ...quotes].map((each) => ({
    ...each,
    shownAt,
  }));
}
