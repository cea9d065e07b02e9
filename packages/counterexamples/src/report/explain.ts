import {
  capital,
  distinct,
  epochOf,
  getOrCreate,
  groupBy,
  listed,
  range,
  runsOf,
  sum,
  truthy,
  VIEWS_PER_EPOCH,
  viewName,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { harmOf, type Violation } from "@bft/observe";
import { lyingReplicas, ON_CUE, type Plan, simulate } from "@bft/sim";
import { pathsText, sizesText } from "../recording/certificates.js";
import { forkedChainOf } from "../recording/forked-chain.js";
import { RunRecording } from "../recording/recording.js";
import { TraceSlice } from "../recording/trace-slice.js";
import { ChainReport } from "./chain.js";
import type { Beat, Card, Counterexample, ReportSection, ReportVerdict } from "./counterexample.js";
import { dagScenesOf } from "./dag.js";
import { decisiveStepOf } from "./decisive-step.js";
import { definitionsText, withDefinitions } from "./definitions.js";
import { type BeatDraft, draft, type LastSection, WEIGHTS } from "./drafts.js";
import { completed } from "./ending.js";
import { fatalOf } from "./fatal.js";
import { glossaryOf } from "./glossary.js";
import { pictureOf, type ReportPicture } from "./grid.js";
import { headlineOf, needsVerdict } from "./headline.js";
import { restartsOf } from "./incidents.js";
import { Locks } from "./locks.js";
import { ids, ReportNames } from "./names.js";
import { recapOf } from "./recap.js";
import { rowsOf } from "./rows.js";
import { lassoOf } from "./stalls/lasso.js";
import { timesOf } from "./stalls/ruling.js";
import { type StallEvidence, stuckOf } from "./stalls/stuck.js";
import { suspectsOf } from "./suspects/suspects.js";
import type { Technique } from "./suspects/techniques.js";
import type { Tracer } from "./tracer.js";
import { chaptersOf, summaryOf, type ViewChapter } from "./views.js";

/** A report should have at most so many rows of so many characters, besides the labels of its scenes. */
export const REPORT_SIZE = { rows: 22, columns: 108 };

/** Runs the plan, and tells its violation. Null if there is none. @throws RangeError as `simulate` does */
export function explainPlan(plan: Plan, tracer?: Tracer): Counterexample | null {
  // A single-shot protocol has a picture instead.
  if (plan.inputs !== undefined) return null;
  const recording = new RunRecording().withExchanges();
  const { violation } = simulate(plan, recording.observe, [], recording);
  return violation && explainRecording(plan, recording, violation, tracer);
}

/**
 * @param tracer with it, the plan runs once more, and the report names suspects
 * @param without only for the benchmark
 */
export function explainRecording(
  plan: Plan,
  recording: RunRecording,
  violation: Violation,
  tracer?: Tracer,
  without: readonly Technique[] = [],
): Counterexample {
  const { lasso, slice, chain, names } = subjectOf(plan, recording, violation);
  const { replicas, liars, protocol } = slice;
  const times = timesOf(slice, recording);
  const outline = () => {
    if (chain !== null) return aboutChain(slice, chain, times);
    return protocol.hasLinks ? aboutDag(slice, names, times) : aboutViews(slice, names, times, { lasso, tracer });
  };
  const { ending, told, ...picture } = outline();
  const { suspects = [], drafts: quotes = [] } = tracer ? suspectsOf(slice, names, ending.questions, tracer, without) : {};
  const lines: readonly Drafted[] = quotes.length > 0 ? [{ kind: "lines", label: "lines", drafts: quotes }] : [];
  const marked = (ending.causes ?? []).map((each) => ("kind" in each ? each.view : slice.viewAt(each.tick + 1, [each.from])));
  const decisiveStep = decisiveStepOf(slice, ending, recording);
  return withDefinitions({
    title: protocol.title,
    seq: slice.seq,
    replicas,
    liars,
    batches: [...names.batches.values()],
    harm: harmOf(violation.checker),
    headline: chain?.headline ?? headlineOf(slice, names, ending),
    suspects,
    ...(decisiveStep && { decisiveStep }),
    needsVerdict: needsVerdict(slice),
    ...picture,
    ...(chain && { isChain: true }),
    keyViews: distinct([...marked, ...ending.views, ...(ending.loop?.views ?? ending.voted ?? [])]),
    recap: protocol.hasLinks || chain !== null ? [] : recapOf(slice, names, ending),
    scenes: scenesOf(slice, names, [...told, ...lines]),
    violation,
    verdict: names.withNames(violation.what),
  });
}

/** The part of a report that needs no further run, so that a command can print it at once. */
export function verdictOf(plan: Plan, recording: RunRecording, violation: Violation): ReportVerdict {
  const { slice, names } = subjectOf(plan, recording, violation);
  return { violation, needsVerdict: needsVerdict(slice), verdict: names.withNames(violation.what) };
}

function subjectOf(plan: Plan, recording: RunRecording, violation: Violation) {
  // The picture of a DAG has the rounds up to the last one.
  const lasso = protocolNamed(plan.protocol).hasLinks ? null : lassoOf(plan, recording, violation);
  const slice = new TraceSlice(plan, recording, atEarlierFork(plan, recording, violation), lasso?.endsAt);
  const forked = forkedChainOf(slice);
  const chain = forked && new ChainReport(slice, forked, recording.reports);
  return { lasso, slice, chain, names: chain?.names ?? new ReportNames(slice) };
}

/** Without the checker of agreement, a fork shows only later, as a wrong answer. Its report is about that fork. */
function atEarlierFork(plan: Plan, { executions, reports }: RunRecording, violation: Violation): Violation {
  if (harmOf(violation.checker) !== "wrong-answer" || !plan.without?.includes("agreement")) return violation;
  const liars = lyingReplicas(plan);
  const all = (reports.decisions.length > 0 ? reports.decisions : executions).filter(({ replica }) => !liars.includes(replica));
  const fork = [...groupBy(all, ({ seq }) => seq).values()].find((some) => some.some(({ digest }) => digest !== some[0].digest));
  return fork === undefined ? violation : { ...violation, seq: fork[0].seq };
}

type Drafted = Omit<ReportSection, "beats"> & { readonly drafts: readonly BeatDraft[] };
type Outline = ReportPicture & Readonly<{ ending: LastSection; told: readonly Drafted[] }>;

function aboutDag(slice: TraceSlice, names: ReportNames, times: readonly BeatDraft[]): Outline {
  const dag = dagScenesOf(slice, names);
  const ending = completed(slice, names, dag.ending, times);
  return {
    ending,
    grid: dag.grid,
    loopRows: [],
    told: [
      { kind: "opening", label: "", drafts: [...dag.opening, ...definitionsOf(names, [])] },
      { kind: "cause", ...ending },
    ],
  };
}

function aboutChain(slice: TraceSlice, chain: ChainReport, times: readonly BeatDraft[]): Outline {
  const ending = completed(slice, chain.names, chain.ending, times);
  const told: readonly Drafted[] = [
    { kind: "opening", label: "", drafts: opening(slice, chain.names, [], () => "") },
    { kind: "cause", ...ending },
  ];
  return { ending, told, grid: chain.grid, loopRows: [] };
}

function aboutViews(slice: TraceSlice, names: ReportNames, times: readonly BeatDraft[], evidence: StallEvidence): Outline {
  const locks = new Locks(slice, names);
  const isStall = harmOf(slice.violation.checker) === "stall";
  const ending = completed(slice, names, isStall ? stuckOf(slice, names, locks, evidence) : fatalOf(slice, names, locks), times);
  const chapters = chaptersOf(slice, names, ending.views).filter(({ view }) => view <= lastViewOf(slice, evidence));
  return { ending, told: shortened(slice, names, chapters, ending), ...pictureOf(slice, names, locks, chapters, ending) };
}

/** The report of a loop ends with its turn. In a loop within one view, only lies name the later ones. */
function lastViewOf(slice: TraceSlice, { lasso }: StallEvidence): number {
  if (lasso === null) return Number.POSITIVE_INFINITY;
  if (lasso.kind === "views") return lasso.next - 1;
  return Math.max(slice.viewAt(slice.end + 1), ...slice.correct.map((id) => slice.standingOf(id)));
}

function scenesOf(slice: TraceSlice, names: ReportNames, told: readonly Drafted[]): readonly ReportSection[] {
  const start: readonly Moment[] = range(slice.replicas).map(() => ({ tick: 0, view: -1 }));
  let moments = start;
  return told.map(({ kind, label, drafts }) => ({
    kind,
    label,
    beats: drafts.map((each): Beat => {
      // The cause of a fork, and the lines behind it, look back at earlier steps.
      const looksBack = label === "fatal" || each.shownAt !== undefined;
      moments = (looksBack ? start : moments).map((before, id) => momentOf(slice, each, id, before));
      const { text, tone, arrows, quote, isDrawn, definitions } = each;
      return {
        text,
        tone,
        arrows,
        ...(quote && { quote }),
        ...(definitions && { definitions }),
        ...(isDrawn && { isDrawn }),
        cards: moments.map((moment, id) => cardOf(slice, names, id, moment)),
      };
    }),
  }));
}

/** A long cause takes only so many rows from the views. */
const CAUSE_ROWS = 9;

function heightOf(scenes: readonly Drafted[]): number {
  return sum(scenes, ({ kind, drafts }) => {
    const { length } = rowsOf(drafts, REPORT_SIZE.columns);
    return kind === "cause" ? Math.min(CAUSE_ROWS, length) : length;
  });
}

/** More views than this never fit, so the others are summarized without trying. */
const VIEWS_MAX = 16;

/** Leaves out beats and summarizes views, those with the least weight first, until the report fits. */
function shortened(
  slice: TraceSlice,
  names: ReportNames,
  chapters: readonly ViewChapter[],
  ending: LastSection,
): readonly Drafted[] {
  const folded = new Set<ViewChapter>();
  const omitted = new Set<BeatDraft>();
  let lightestSummary: number = WEIGHTS.routine;
  // A stall has its cause at the beginning, and a fork near its end.
  const byNeed = ending.label === "stuck" ? chapters.toReversed() : chapters;
  const fold = (weight: number) => byNeed.filter((each) => each.weight === weight).map((each) => () => folded.add(each));
  const omit = (weight: number) =>
    [...byNeed.toSorted((a, b) => a.weight - b.weight), ending]
      .flatMap(({ drafts }) => drafts.filter((each) => each.weight === weight))
      .map((each) => () => omitted.add(each));
  const skip = () => lightestSummary++;
  const { routine, usual, telling } = WEIGHTS;
  for (const cut of [routine, usual, telling].flatMap(fold).slice(0, Math.max(0, chapters.length - VIEWS_MAX))) cut();
  // Views that only repeat earlier ones are tedious, even if they fit.
  for (const run of runsOf(chapters, ([first], each) => Math.max(first.weight, each.weight) <= usual))
    if (run.length > 2) for (const each of run.slice(1)) folded.add(each);
  const glossary = glossaryOf(slice, names);
  const summaries = new Map<string, readonly BeatDraft[]>();
  const sceneOf = (run: readonly [ViewChapter, ...ViewChapter[]]): Drafted => {
    const [first, last = first] = [run[0], run.at(-1)];
    const label =
      first === last ? names.view(first.view) : `${slice.protocol.words.view}s ${viewName(first.view)}-${viewName(last.view)}`;
    if (!folded.has(first)) return { kind: "views", label, drafts: first.drafts };
    const drafts = getOrCreate(summaries, label, () => summaryOf(slice, names, run));
    return { kind: "views", label, drafts: drafts.filter(({ weight }) => weight >= lightestSummary) };
  };
  const scenes = (): readonly Drafted[] => {
    const all = [
      ...runsOf(chapters, ([first], each) => folded.has(first) && folded.has(each)).map(sceneOf),
      { kind: "cause" as const, ...ending },
    ];
    const kept = all.map(({ kind, label, drafts }) => ({ kind, label, drafts: drafts.filter((each) => !omitted.has(each)) }));
    const body = kept.filter(({ drafts }) => drafts.length > 0);
    return [{ kind: "opening", label: "", drafts: opening(slice, names, body, glossary) }, ...body];
  };
  const light = [routine, usual].flatMap((weight) => [...omit(weight), ...fold(weight), skip]);
  for (const cut of [...light, ...fold(telling), skip, ...omit(telling)]) {
    if (heightOf(scenes()) <= REPORT_SIZE.rows) break;
    cut();
  }
  return scenes();
}

/** The text is only for measuring the report. `withDefinitions` writes the final one. */
function definitionsOf({ definitions, hasLetters }: ReportNames, told: readonly BeatDraft[]): readonly BeatDraft[] {
  const texts = told.map(({ text }) => text);
  return hasLetters ? [{ ...draft(definitionsText(definitions, texts), "plain", WEIGHTS.vital, 0), definitions }] : [];
}

/** The cluster, its liars, and the batches and fields that `scenes` mention. */
function opening(
  slice: TraceSlice,
  names: ReportNames,
  scenes: readonly Drafted[],
  glossary: (told: readonly BeatDraft[]) => string,
): readonly BeatDraft[] {
  const { protocol, replicas } = slice;
  const stakes = slice.plan.stakes ? ` with stakes ${slice.plan.stakes}` : "";
  const sizes = truthy([sizesText(slice), pathsText(slice)]).join("; ");
  // The rounds of a chain belong to no single height. The headline names that of a fork or stall.
  const subject = slice.isChainedProgram ? protocol.title : `${protocol.title}, ${names.seq()}`;
  const cluster = `${subject}: ${replicas} replicas${stakes}, ${sizes}.`;
  const tick = slice.beginning - 1;
  const down = range(replicas).filter((id) => slice.index.isDown(id, tick));
  const told = scenes.flatMap(({ drafts }) => drafts);
  const fields = glossary(told);
  const epoch = epochOf(slice.messages.findLast(({ from }) => !slice.lies(from))?.view ?? 0);
  const notation = `${capital(names.view(epoch * VIEWS_PER_EPOCH))} is ${names.view(0)} of epoch ${epoch}.`;
  return truthy([
    draft(cluster, "plain", WEIGHTS.vital, 0),
    draft(liarsText(slice), slice.liars.length > 0 ? "lie" : "plain", WEIGHTS.vital, 0),
    slice.plan.network.fastLiars && draft("The links of liars are faster than the others.", "lie", WEIGHTS.vital, 0),
    down.length > 0 && draft(`At first, ${ids(down)} ${down.length > 1 ? "are" : "is"} down.`, "fault", WEIGHTS.vital, tick),
    ...(slice.isChainedProgram ? restartsOf(slice) : []),
    ...definitionsOf(names, told),
    notation.includes(":") && draft(notation, "plain", WEIGHTS.vital, 0),
    fields !== "" && draft(fields, "aside", WEIGHTS.vital, 0),
  ]);
}

function liarsText({ plan, liars, letters }: TraceSlice): string {
  const later = plan.actions.flatMap((each) => (each.kind === "behave" && each.behaviour !== null ? each : []));
  const waysOf = (id: number) => {
    const named = [...plan.liars, ...later].flatMap(({ replica, behaviour }) => (replica === id ? (behaviour ?? []) : []));
    // A search writes all messages of its liars into the script.
    const isScripted =
      plan.actions.some((each) => each.kind === "tell" && each.replica === id) ||
      plan.heal.moves?.some((each) => each.kind === "lie" && each.liars.includes(id));
    const twin = plan.twins.includes(id) && "it runs as two copies with one key";
    const ways = distinct(truthy([twin, ...named.filter((name) => name !== ON_CUE && (!isScripted || name !== "silent"))])).join(
      ", ",
    );
    const hasLied = letters.some(({ from, program }) => from === id && (program?.lie ?? program?.invention) !== undefined);
    return ways === "silent" && hasLied ? "silent for a part of the run" : ways;
  };
  const groups = runsOf(
    liars.toSorted((a, b) => a - b),
    ([first], id) => waysOf(first) === waysOf(id),
  );
  const parts = groups.map((some) => {
    const ways = waysOf(some[0]);
    if (ways === "silent") return `${ids(some)} ${some.length > 1 ? "are" : "is"} faulty (silent)`;
    return `${ids(some)} ${some.length > 1 ? "lie" : "lies"}${ways && ` (${ways})`}`;
  });
  return parts.length === 0 ? "No replica lies." : `Replica${(groups[0]?.length ?? 0) > 1 ? "s" : ""} ${listed(parts)}.`;
}

/** The time at which the picture shows a replica. `view` is -1 until it has sent something. */
type Moment = Readonly<{ tick: number; view: number }>;

/** Views can overlap in time, but the picture never goes back behind `before`. */
function momentOf(slice: TraceSlice, beat: BeatDraft, replica: number, before: Moment): Moment {
  const { shownAt: told = beat.tick, sent = [] } = beat;
  const own = sent.find(({ from }) => from === replica);
  // A report shows the memory before its step, in which the replica can also have voted.
  const tick = Math.max(before.tick, own === undefined ? told : own.phase === null ? own.tick - 1 : Math.max(told, own.tick));
  const latest = slice.sentBy(replica).findLast((each) => each.tick <= tick);
  return { tick, view: Math.max(before.view, latest?.view ?? -1, own?.view ?? -1) };
}

function cardOf(slice: TraceSlice, names: ReportNames, replica: number, { tick, view }: Moment): Card {
  const execution = slice.executions.find((each) => each.replica === replica && each.tick <= tick);
  const isShown = !slice.lies(replica) && execution === undefined;
  return {
    view:
      view < 0 ? null : truthy([names.view(view), slice.leaderOf(view) === replica && slice.protocol.words.primary]).join(", "),
    // A card has room for only one of several fields with the same value.
    remembers: isShown ? names.claimTexts(names.claimsIn(names.memory(replica, tick)), 1) : [],
    executed: names.batches.get(execution?.digest ?? "") ?? null,
    isDown: slice.index.isDown(replica, tick),
  };
}
