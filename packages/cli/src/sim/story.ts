import { fit, printable, shorten, timeSpan, widthOf } from "@bft/cluster/base/text";
import {
  type Beat,
  type Counterexample,
  explainPlan,
  REPORT_SIZE,
  type Recap,
  type ReportSection,
  type ReportVerdict,
  rowsOf,
  type Words,
  withDefinitions,
} from "@bft/counterexamples";
import type { Violation } from "@bft/observe";
import type { Plan } from "@bft/sim";
import { tracerFor } from "@bft/testing/user-code/custom-code";
import { outputWidth } from "../command-line/output.js";
import { type Line, lineText, lineWidth, paragraph, span } from "../terminal/line.js";
import { abridged } from "./abridged.js";
import { gridLines, legendLines, TONES } from "./grid.js";
import { panicLines } from "./lines.js";
import { quotedLogLines } from "./program-log.js";

const COLUMNS_MIN = 30;
/** Without a terminal. */
const COLUMNS_USUAL = 100;

/** Runs the plan. Null if it has no violation. */
export function storyFor(plan: Plan): Counterexample | null {
  return explainPlan(plan, tracerFor(plan.protocol));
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

/** A finding takes 40 lines at most, unless its cause alone is longer. Commands add up to six, and a program's log. */
const STORY_LINES = 34;

/** One turn of a loop is its cause. A story grows by the lines that its picture takes beyond the `usual` ones. */
const TURN_LINES = { usual: 12, most: 50 };

/** The headline, the cause with its lines of code, and as much of the picture as fits into the `usual` lines. */
export function storyLines(whole: Counterexample, width = storyWidth(), usual = STORY_LINES): readonly Line[] {
  const linesOf = (part: Counterexample) => [...headlineLines(part, width), ...bodyLines(part, width, false)];
  const turn = gridLines(whole.grid, width)
    .slice(1)
    .filter((_, index) => whole.loopRows.includes(index))
    .flat().length;
  // A turn that is too long for its picture has a sentence for each view instead.
  const story = turn > TURN_LINES.most ? { ...whole, loopRows: [] } : whole;
  const room = turn > TURN_LINES.most ? usual : usual + Math.max(0, turn - TURN_LINES.usual);
  if (story.isChain || linesOf(story).length <= room) return linesOf(story);
  const lines = linesOf(abridged(story, (part) => linesOf(part).length < room));
  return [...lines, [span(shorten("This is the short form; bft sim replay --all shows every view and line.", width), "dim")]];
}

/** Each view also gets its sentences, which say more than the picture. */
function wholeStoryLines(story: Counterexample, width = storyWidth()): readonly Line[] {
  return [...headlineLines(story, width), ...bodyLines(story, width, true)];
}

export function headlineLines({ headline, harm }: Counterexample, width: number): readonly Line[] {
  return sentenceLines([{ text: headline, tone: harm === null ? "fault" : "fatal" }], width);
}

/** Leaves out the sentences for which the picture stands. */
function withoutDrawn(story: Counterexample, tellsViews: boolean): Counterexample {
  const { grid, scenes, recap, loopRows } = story;
  const isTold = ({ isDrawn }: Beat) => !isDrawn || loopRows.length === 0;
  return {
    ...story,
    recap: recap.filter(({ view }) => view === null || !grid.rows.some((row) => row.view === view)),
    scenes: scenes
      .filter(({ kind }) => kind !== "views" || tellsViews || grid.rows.length === 0)
      .map((scene) => (scene.kind === "cause" ? { ...scene, beats: scene.beats.filter(isTold) } : scene)),
  };
}

export function bodyLines(story: Counterexample, width: number, tellsViews: boolean): readonly Line[] {
  const { grid, scenes, recap, loopRows } = withDefinitions(withoutDrawn(story, tellsViews));
  const [opening, ...others] = scenes;
  const views = others.filter(({ kind }) => kind === "views");
  const placeOf = ({ view }: Recap) => view ?? Number.MAX_SAFE_INTEGER;
  const undrawn = recap.toSorted((a, b) => placeOf(a) - placeOf(b) || Number(a.tone === "lie") - Number(b.tone === "lie"));
  const suspects = others.flatMap(({ kind, beats }) => (kind === "lines" ? quoteLines(beats, width) : []));
  const parts = [
    [...sentenceLines(opening?.beats ?? [], width), ...suspects],
    grid.rows.length === 0 ? [] : [...pictureLines(grid, loopRows, width), ...legendLines(grid, width)],
    viewLines(views, width),
    undrawn.flatMap((each) => sentenceLines([each], width)),
    ...others.filter(({ kind }) => kind === "cause").map(({ beats }) => beats.flatMap((beat) => sentenceLines([beat], width))),
  ];
  return parts.filter(({ length }) => length > 0).flatMap((lines, index) => (index === 0 ? lines : [[], ...lines]));
}

/** The sentences that lead to the first cells of a loop stand above the heading. */
function pictureLines(grid: Counterexample["grid"], loopRows: readonly number[], width: number): readonly Line[] {
  const [heading = [], ...rows] = gridLines(grid, width);
  const above = grid.rows.findIndex(({ label }, index) => label !== "" || !loopRows.includes(index));
  return rows.toSpliced(Math.max(0, above), 0, heading).flat();
}

/** The verdict follows only if it says more than the headline. */
export function storyAndVerdict(story: Counterexample, showsAll = false): readonly Line[] {
  const verdict = story.needsVerdict ? verdictRows(story) : [];
  return [...storyAbove(story, verdict.length, showsAll), ...verdict];
}

/** A story keeps so many lines, however long its verdict is. */
const STORY_LINES_MIN = 12;

/** Leaves room for so many `more` lines, and for the last output of a program that has crashed. */
export function storyAbove(story: Counterexample, more: number, showsAll: boolean): readonly Line[] {
  const room = STORY_LINES - more - panicLines(story.violation).length;
  const told = showsAll ? wholeStoryLines(story) : storyLines(story, storyWidth(), Math.max(STORY_LINES_MIN, room));
  return [...told, ...quotedLogLines(story, storyWidth())];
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

function quoteLines(beats: readonly Beat[], width: number): readonly Line[] {
  const files = [...new Set(beats.flatMap(({ quote }) => quote?.file ?? []))];
  const lines = beats.flatMap(({ text, quote }): readonly Line[] => {
    if (quote === undefined) return paragraph(text, width, "strong");
    const number = files.length > 1 ? ` ${quote.file}:${quote.line}` : String(quote.line).padStart(4);
    const place = span(`${quote.rank === 0 ? ">" : " "}${number}  `, "dim");
    const code = paragraph(quote.code, width - 2, "primary", place).map(([first, ...rest], row) => [
      span(`${first?.text}${row > 0 ? "  " : ""}`, "dim"),
      ...rest,
    ]);
    if (quote.value === null) return code;
    const [value, last = []] = [`→ ${quote.value}`, code.at(-1)];
    if (lineWidth(last) + widthOf(value) + 2 <= width) return [...code.slice(0, -1), [...last, span(`  ${printable(value)}`)]];
    return [...code, ...paragraph(value, width, "plain", span(" ".repeat(widthOf(place.text) + 2)))];
  });
  const limit = "A suspect is no verdict: the flaw can also be elsewhere, or a missing rule.";
  return [...lines, ...paragraph(limit, width, "dim")];
}
