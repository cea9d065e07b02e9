import { fit, printable, timeSpan, widthOf } from "@bft/basics/format";
import {
  type Beat,
  type Counterexample,
  explainPlan,
  REPORT_SIZE,
  type ReportSection,
  type ReportVerdict,
  rowsOf,
  type Words,
  withDefinitions,
} from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import type { Plan } from "@bft/sim";
import { tracerFor } from "@bft/testing/user-code/custom-code";
import { outputWidth } from "../command-line/output.ts";
import { type Line, lineText, paragraph, span } from "../terminal/line.ts";
import { gridLines, legendLines, TONES } from "./grid.ts";
import { quotedLogLines } from "./program-log.ts";
import { suspectLines } from "./suspects.ts";

const COLUMNS_MIN = 30;
/** Without a terminal. */
const COLUMNS_USUAL = 100;
/** A longer report leaves the less important views to its picture. */
const LINES_USUAL = 60;

/** Runs the plan. Null if it has no violation. */
export function storyFor(plan: Plan, hasSuspects = true): Counterexample | null {
  return explainPlan(plan, hasSuspects ? tracerFor(plan.protocol) : undefined);
}

export function storyWidth(): number {
  return Math.max(COLUMNS_MIN, Math.min(outputWidth(COLUMNS_USUAL), REPORT_SIZE.columns + 12));
}

/** The text of a violation that stands above its story. The headline says the rest. */
export function whatBeside(story: Counterexample | null, { what }: Violation): string {
  return story === null ? what : story.needsVerdict ? story.verdict : "";
}

/** The checker's name, and what the headline leaves out. */
export function storyVerdictLine(story: ReportVerdict): Line {
  const { checker, at } = story.violation;
  const time = checker === "liveness" ? "" : ` at ${at < 10_000 ? `${Math.round(at)} ms` : timeSpan(at)}`;
  const what = story.needsVerdict ? `: ${printable(story.verdict.split("\n", 1)[0] ?? "")}` : "";
  return [span(checker === "broke" ? "failed" : `${checker} violated`, "bad"), span(time + what)];
}

/**
 * A report has one order: the violation, the picture, the story by views, the cause, and where to look.
 * @param showsAll also prints the sentences that only repeat the picture or each other
 */
export function storyLines(story: Counterexample, width = storyWidth(), showsAll = false): readonly Line[] {
  return [...headlineLines(story, width), ...bodyLines(story, width, showsAll)];
}

export function headlineLines({ headline, harm }: Counterexample, width: number): readonly Line[] {
  return sentenceLines([{ text: headline, tone: harm === null ? "fault" : "fatal" }], width);
}

/** Leaves out what the picture, or a sentence further up, already says. */
function withoutRepeats(story: Counterexample): Counterexample {
  const inPicture = story.grid.rows.flatMap(({ cells, text }) => (cells === null ? text : []));
  const isNew = ({ isDrawn, isRepeat, text }: Beat) => !isDrawn && !isRepeat && !inPicture.some((row) => row.includes(text));
  return onlyWith(story, isNew);
}

function onlyWith(story: Counterexample, isKept: (beat: Beat) => boolean): Counterexample {
  return { ...story, scenes: story.scenes.map((scene) => ({ ...scene, beats: scene.beats.filter(isKept) })) };
}

/** The opening defines the names of long batches, so the legend need not. */
function legendBeside({ grid, scenes }: Counterexample): Counterexample["grid"] {
  const names = Object.keys(scenes[0]?.beats.find((beat) => beat.definitions !== undefined)?.definitions ?? {});
  return { ...grid, legend: grid.legend.filter((entry) => !names.some((name) => entry.startsWith(`${name} = `))) };
}

export function bodyLines(whole: Counterexample, width: number, showsAll: boolean): readonly Line[] {
  if (showsAll) return partLines(whole, width);
  const story = withoutRepeats(whole);
  const lines = partLines(story, width);
  return lines.length <= LINES_USUAL
    ? lines
    : partLines(
        onlyWith(story, ({ isOptional }) => !isOptional),
        width,
      );
}

function partLines(part: Counterexample, width: number): readonly Line[] {
  const story = withDefinitions(part);
  const { grid, scenes, loopRows } = story;
  const views = scenes.filter(({ kind, beats }) => kind === "views" && beats.length > 0);
  const parts = [
    grid.rows.length === 0 ? [] : [...pictureLines(grid, loopRows, width), ...legendLines(legendBeside(story), width)],
    viewLines(views, width),
    causeLines(story, width),
    suspectLines(story.suspects, width),
  ];
  const opening = sentenceLines(scenes[0]?.beats ?? [], width);
  return [...opening, ...parts.flatMap((lines) => (lines.length === 0 ? [] : [[], ...lines]))];
}

/** The sentences that lead to the first cells of a loop stand above the heading. */
function pictureLines(grid: Counterexample["grid"], loopRows: readonly number[], width: number): readonly Line[] {
  const [heading = [], ...rows] = gridLines(grid, width);
  const above = grid.rows.findIndex(({ label }, index) => label !== "" || !loopRows.includes(index));
  return rows.toSpliced(Math.max(0, above), 0, heading).flat();
}

/** The verdict follows only if it says more than the headline. */
export function storyAndVerdict(story: Counterexample, showsAll = false): readonly Line[] {
  return [...storyAndLog(story, showsAll), ...(story.needsVerdict ? verdictRows(story) : [])];
}

/** For a program, its log takes the place of the suspects. */
export function storyAndLog(story: Counterexample, showsAll = false): readonly Line[] {
  return [...storyLines(story, storyWidth(), showsAll), ...quotedLogLines(story, storyWidth())];
}

function verdictRows(story: Counterexample): readonly Line[] {
  return paragraph(lineText(storyVerdictLine(story)), storyWidth());
}

/** The sentences about the cause, without the lines of code. */
export function causeLines({ scenes }: Counterexample, width: number): readonly Line[] {
  const { beats = [] } = scenes.find(({ kind }) => kind === "cause") ?? {};
  return beats.flatMap((beat) => sentenceLines([beat], width));
}

function sentenceLines(beats: readonly Words[], width: number): readonly Line[] {
  const safe = beats.map(({ text, tone }) => ({ text: printable(text), tone }));
  return rowsOf(safe, Math.max(COLUMNS_MIN, width)).map((row) =>
    row.map(({ text, tone }, place) => span(place === 0 ? text : ` ${text}`, TONES[tone])),
  );
}

function viewLines(scenes: readonly ReportSection[], width: number): readonly Line[] {
  const indent = Math.max(0, ...scenes.map(({ label }) => widthOf(label))) + 2;
  return scenes.flatMap(({ label, beats }) =>
    sentenceLines(beats, width - indent).map((line, index) => [span(fit(index === 0 ? label : "", indent), "strong"), ...line]),
  );
}
