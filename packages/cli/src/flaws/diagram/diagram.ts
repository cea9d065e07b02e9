import { glyphs, widthOf } from "@bft/basics/format";
import { groupBy, replicasDo } from "@bft/core";
import { type DiagramRow, diagramLayout } from "../../sim/grid.ts";
import { type Line, lineWidth, type Span, span } from "../../terminal/line.ts";
import { paragraphWith } from "./emphasis.ts";
import type { LessonRun } from "./lesson-run.ts";
import { fitsColumns, listedLines } from "./listed.ts";
import type { LessonStep, StepDrawer } from "./step.ts";

// A lesson's diagram has the layout of a finding's, but only about twelve lines. No heuristic picks the right twelve
// lines of 23 different attacks, so each lesson has an outline that names the steps to show. An outline states no
// result: each cell is read from the run. The same outline is drawn for the run with the rule, and the first step in
// which a correct replica acts differently is the step at which the rule stops the attack.

/** The steps that a diagram shows of one view. */
export interface Section {
  readonly view: number;
  /** The heading of the steps. Without one, their labels name the view. */
  readonly caption: ((run: LessonRun, view: number, steps: readonly LessonStep[]) => string) | null;
  /** A `brief` step shows the details of its cells only if the screen has room. */
  readonly steps: readonly (StepDrawer | Readonly<{ brief: StepDrawer }>)[];
}

/** In a caption, these words have the colour of a view change. */
export const AFTER_TIMEOUT = "after a timeout";

export type Outline = readonly Section[];

/** A step of an outline, drawn from one run. */
export interface DrawnStep extends LessonStep {
  /** For example `step 3` or `view 5`. */
  readonly name: string;
  readonly view: number;
  /** Set for the first step of a section. */
  readonly caption: string | null;
  readonly isBrief: boolean;
}

export function stepsOf(outline: Outline, run: LessonRun): readonly DrawnStep[] {
  const all = outline.flatMap((section) => sectionSteps(section, run));
  return all.map(({ isNumbered, ...step }, index) =>
    isNumbered ? { ...step, label: `${index + 1}. ${step.label}`, name: `step ${index + 1}` } : { ...step, name: step.label },
  );
}

function sectionSteps({ view, caption, steps }: Section, run: LessonRun) {
  const drawn = steps.map((entry) =>
    "brief" in entry ? { ...entry.brief(run, view), isBrief: true } : { ...entry(run, view), isBrief: false },
  );
  const heading = caption?.(run, view, drawn) ?? null;
  return drawn.map((step, place) => ({ ...step, view, caption: place === 0 ? heading : null, isNumbered: caption !== null }));
}

/** The step at which a run departs from the attack, and what correct replicas do there instead. */
export type Departure = Readonly<{ step: DrawnStep; text: string }>;

/** Null if the correct replicas act alike in all steps. */
export function departureOf(attack: readonly DrawnStep[], other: readonly DrawnStep[], run: LessonRun): Departure | null {
  for (const [index, step] of attack.entries()) {
    // What the leader does differently explains what the others do.
    const leaderFirst = run.correct.toSorted(
      (a, b) => Number(b === run.leaderOf(step.view)) - Number(a === run.leaderOf(step.view)),
    );
    const changed = leaderFirst.flatMap((replica) => {
      const [before, deed] = [step.cells[replica]?.deed, other[index]?.cells[replica]?.deed];
      return deed === undefined || deed.gist === (before?.gist ?? "") ? [] : { replica, ...deed };
    });
    const [alike] = groupBy(changed, ({ verb, object }) => `${verb} ${object}`).values();
    if (alike === undefined) continue;
    const [{ verb, object }] = alike;
    const replicas = alike.map(({ replica }) => replica);
    return { step, text: `${replicasDo(replicas, verb)} ${object}` };
  }
  return null;
}

export interface DiagramOptions {
  readonly width: number;
  /** The brief steps that show their details, too. */
  readonly detailed: readonly DrawnStep[];
}

/** From this width on, the columns stand further apart. */
const ROOMY_WIDTH = 100;
const GAPS = { narrow: 2, roomy: 5 };

export function replicaTitle(id: number, liars: readonly number[]): Span {
  return liars.includes(id) ? span(`replica ${id} LIES`, "lying") : span(`replica ${id}`, "strong");
}

export function diagramLines(run: LessonRun, steps: readonly DrawnStep[], options: DiagramOptions): readonly Line[] {
  const { width } = options;
  const titles = run.replicas.map((id) => [replicaTitle(id, run.liars)]);
  const heading: DiagramRow = { label: [], cells: titles };
  function layoutWith(noun: string) {
    const rows = steps.map((step) => ({ ...rowOf(step, noun, options), caption: step.caption }));
    return { rows, ...diagramLayout([heading, ...rows], width, width < ROOMY_WIDTH ? GAPS.narrow : GAPS.roomy) };
  }
  const wordy = layoutWith(" votes");
  const { rows, ...layout } = wordy.isNarrowed ? layoutWith("") : wordy;
  if (layout.width > width || !fitsColumns([heading, ...rows], layout.widths))
    return wordy.rows.flatMap((row) => [...captionLines(row.caption, width, width), ...listedLines(row, run.liars, width)]);
  const body = rows.flatMap((row) => [...captionLines(row.caption, width, layout.width), ...layout.draw(row)]);
  return [...layout.draw(heading), ...body];
}

function rowOf(step: DrawnStep, noun: string, { detailed }: DiagramOptions): DiagramRow {
  const showsDetails = !step.isBrief || detailed.includes(step);
  const label: Span[] = [span(step.label, "strong")];
  const remark = step.needed === undefined ? step.remark : `needs ${step.needed}${noun}`;
  if (showsDetails && remark !== undefined) label.push(span(`  ${remark}`, "dim"));
  const cells = step.cells.map(({ words, detail }) => (showsDetails && detail ? [words, detail] : [words]));
  return { label, cells: cells.map((cell) => cell.filter(({ text }) => text !== "")) };
}

/** A rule fills the caption's last line up to the diagram's right edge. */
function captionLines(caption: string | null, width: number, edge: number): readonly Line[] {
  if (caption === null) return [];
  const lines = paragraphWith(caption, width, "primary", span(AFTER_TIMEOUT, "warn"));
  const last = lines.at(-1) ?? [];
  const rule = ` ${glyphs.rule.repeat(Math.max(0, edge - lineWidth(last) - 1))}`;
  return widthOf(rule) > 1 ? [...lines.slice(0, -1), [...last, span(rule, "dim")]] : lines;
}
