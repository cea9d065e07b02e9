import { distinct, evidenceKind, groupBy, range, viewInEpoch } from "@bft/core";
import type { RecordedExecution } from "../recording/notes.js";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.js";
import type { Quote } from "./counterexample.js";
import { type BeatDraft, draft, type SourceQuestion, WEIGHTS } from "./drafts.js";
import type { RuleCall } from "./evaluations.js";
import type { ReportNames } from "./names.js";
import { ReplicaObstacles } from "./obstacles.js";
import { nearest, placeOf } from "./source-slice.js";
import { type Tracer, trace } from "./tracer.js";

export function whySent(names: ReportNames, message: SliceMessage): SourceQuestion {
  const { from, view, tick, kind } = message;
  return {
    why: `${names.replica(from, view)} sends ${names.dated(message)}`,
    replica: from,
    tick,
    did: "tell",
    name: kind,
    about: message,
  };
}

export function whyExecuted(names: ReportNames, { replica, tick, digest, seq }: RecordedExecution): SourceQuestion {
  const why = `replica ${replica} executes ${names.batch({ digest, view: null, seq: null })}`;
  return { why, replica, tick, did: "execute", name: "", about: { seq, view: null, digest } };
}

export function whyAccepted(
  { from, kind, signed }: Pick<SliceMessage, "from" | "kind" | "signed">,
  replica: number,
  tick: number,
): SourceQuestion {
  return { why: `replica ${replica} accepts the ${kind} of liar ${from}`, replica, tick, did: "accept", name: kind, signed };
}

const QUESTIONS_MAX = 4;
/** For each question. */
const LINES_MAX = 7;

/** A heading for each question that has an answer, and its lines in the order of the file. */
export function quotesOf(
  slice: TraceSlice,
  names: ReportNames,
  questions: readonly SourceQuestion[],
  tracer: Tracer,
): readonly BeatDraft[] {
  const open = questions.filter(({ calls }) => calls === undefined);
  const known = questions.flatMap((question) => (question.calls === undefined ? [] : [[question, question.calls] as const]));
  const answers = new Map([...known, ...answersTo(slice, open, tracer)]);
  const answered = questions.flatMap((question) => {
    const rival = question.disputed && questions.find((each) => each.disputed && each !== question);
    const fields = question.did === "accept" ? slice.certificates.map(({ name }) => name) : [];
    const all = nearest(names, { fields, ...question }, answers.get(question) ?? [], rival && answers.get(rival)?.[0]);
    return all.length === 0 ? [] : { question, all };
  });
  // Several replicas often do the same for the same reason.
  const topicOf = (question: SourceQuestion) => {
    const calls = answers.get(question) ?? [];
    const reasons = calls.some(({ did }) => did === "skip") ? calls.filter(({ did }) => did === "skip") : calls;
    return `${question.disputed ? question.replica : question.did} ${distinct(reasons.map(({ stack }) => placeOf(stack[0]?.source())))}`;
  };
  const topics = [...groupBy(answered, ({ question }) => topicOf(question)).values()].slice(0, QUESTIONS_MAX);
  const chosen = topics.map(([topic]) => ({ ...topic, lines: [] as Quote[] }));
  // The questions take turns, so each line stands where it is nearest. Two decisions repeat the lines where they part.
  for (const rank of range(LINES_MAX))
    for (const { question, all, lines } of chosen) {
      const quoted = chosen.flatMap((each) => each.lines);
      const isQuoted = (line: (typeof all)[number]) =>
        quoted.some((each) => placeOf(each) === placeOf(line) && (question.disputed === undefined || each.value === line.value));
      const next = all.find((each) => !isQuoted(each));
      if (next !== undefined) lines.push({ ...next, rank });
    }
  return chosen.flatMap(({ question, lines }) => {
    const drafts = lines
      .toSorted((a, b) => a.file.localeCompare(b.file) || a.line - b.line)
      .map((quote) => {
        const text = `${placeOf(quote)}: ${quote.code}${quote.value === null ? "" : ` gives ${quote.value}`}`;
        return { ...draft(text, "rule", WEIGHTS.vital, slice.end), quote };
      });
    const all = lines.length === 0 ? [] : [draft(`Why ${question.why}:`, "plain", WEIGHTS.vital, slice.end), ...drafts];
    // The lines have read the memory before their step. What a replica fails to do, it still fails to do at the end.
    const shownAt = question.did === "skip" ? slice.end : question.tick - 1;
    return all.map((each) => ({ ...each, shownAt }));
  });
}

/** One step can send several messages of a kind, or execute several batches. */
function isAnswer({ reader }: TraceSlice, { did, name, about }: SourceQuestion, call: RuleCall): boolean {
  // The rules know evidence by the kind of its message.
  if (call.did !== did || (call.name !== name && evidenceKind(call.name) !== name)) return false;
  if (about === undefined || call.about === undefined) return true;
  const [view, seq, digest] = [reader.viewIn(call.about), reader.seqIn(call.about), call.about["digest"]];
  const isInView = view === null || view === viewInEpoch(about.view ?? 0);
  return isInView && seq === about.seq && (typeof digest !== "string" || digest === about.digest);
}

/** Runs the plan again, up to the last question. */
function answersTo(
  slice: TraceSlice,
  questions: readonly SourceQuestion[],
  tracer: Tracer,
): ReadonlyMap<SourceQuestion, readonly RuleCall[]> {
  const answers = new Map<SourceQuestion, readonly RuleCall[]>();
  const skips = questions.filter(({ did }) => did === "skip");
  const obstacles = new Map(skips.map((question) => [question, new ReplicaObstacles(question.since !== undefined)]));
  const last = Math.max(0, ...questions.map(({ tick, since }) => (since === undefined ? tick : tick + 1)));
  trace(slice, tracer, last, (replica, tick, calls) => {
    for (const question of questions.filter((each) => each.replica === replica && tick >= (each.since ?? 0))) {
      if (question.since !== undefined && tick === question.tick + 1) obstacles.get(question)?.noteLast(calls);
      if (tick > question.tick) continue;
      obstacles.get(question)?.note(calls);
      const fitting = calls.filter((call) => isAnswer(slice, question, call));
      // Evidence has to pass both `accepts` and `justifies`.
      const count = question.did === "accept" && slice.addedKinds.includes(question.name) ? 2 : 1;
      if (fitting.length > 0) answers.set(question, fitting.slice(0, count));
    }
  });
  for (const [question, held] of obstacles) answers.set(question, held.skips(question.name));
  return answers;
}
