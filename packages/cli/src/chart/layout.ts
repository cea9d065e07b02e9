import { widthOf } from "@bft/basics/format";
import type { Band, Chart } from "@bft/observe/chart";
import { tag } from "../picture/markup.ts";
import { pointsIn } from "../picture/size.ts";
import { rolesOf } from "./chart.ts";
import { INK, PAPER, type Point, type Segment, textAt } from "./drawing.ts";

/** One unit of the drawing is 0.6 points in print. */
const UNITS_PER_POINT = 1 / 0.6;

export const MARGIN = 10;
/** Approximate widths of letters. */
const LETTER = 6.6;
export const SMALL_LETTER = 5.7;
export const BOLD_LETTER = 6.3;
export const ROLE_LETTERS = 22;
/** A narrower column has no room for two symbols side by side. */
const COLUMN_MIN = 16;
const COLUMN_MAX = 56;
const LANE_GAP = 44;
/** More lanes than this get `NARROW_GAP`, so that a long chart fits on a page. */
const WIDE_LANES = 6;
const NARROW_GAP = 34;
const ABOVE = 40;
const SLOT_NUMBERS = 18;
const BELOW = 34;
const FIRST_STRIP = 30;

/** A long chart wraps into strips, as text wraps into lines. A strip shows the rows `from` to `to` (exclusive). */
export type Strip = Readonly<Record<"from" | "to" | "top", number>>;

/** Where the parts of a chart stand in a picture. A long chart wraps into several strips. */
export interface Layout {
  readonly width: number;
  /** Where the first row of a strip begins, to the right of the lanes' names. */
  readonly left: number;
  /** The width of one row. */
  readonly column: number;
  readonly stripHeight: number;
  readonly hasSlotNumbers: boolean;
  readonly strips: readonly Strip[];
  readonly bottom: number;
  /** Relative to the start of the first strip, as if the chart did not wrap. */
  x(row: number): number;
  /** Relative to the top of the strip. */
  y(lane: number): number;
}

export function layoutOf(chart: Chart, widthMm: number): Layout {
  const { rows, lanes, messages, bands } = chart;
  const names = lanes.flatMap((lane) => [
    widthOf(lane.name) * LETTER,
    ...rolesOf(chart, lane).map((role) => Math.min(ROLE_LETTERS, widthOf(role)) * SMALL_LETTER),
  ]);
  const width = Math.round(pointsIn(widthMm) * UNITS_PER_POINT);
  const left = MARGIN + Math.max(0, ...names) + 8;
  const room = width - left - MARGIN;
  // If a message did not arrive, its arrow ends one row after `sentRow`. That can be beyond the chart's last row.
  const rowCount = messages.reduce((most, { sentRow }) => Math.max(most, sentRow + 2), rows.length);
  const ranges = rangesOf(bands, rowCount, Math.max(1, Math.floor(room / COLUMN_MIN)));
  const longest = Math.max(...ranges.map(({ from, to }) => to - from));
  const column = Math.min(COLUMN_MAX, room / longest);
  const hasSlotNumbers = new Set(bands.flatMap(({ seq }) => seq ?? [])).size > 1;
  const firstLane = ABOVE + (hasSlotNumbers ? SLOT_NUMBERS : 0);
  const gap = lanes.length > WIDE_LANES ? NARROW_GAP : LANE_GAP;
  const stripHeight = firstLane + gap * (lanes.length - 1) + BELOW;
  return {
    width,
    left,
    column,
    stripHeight,
    hasSlotNumbers,
    strips: ranges.map((range, index): Strip => ({ ...range, top: FIRST_STRIP + index * stripHeight })),
    bottom: FIRST_STRIP + ranges.length * stripHeight,
    x: (row: number) => column * (row + 0.5),
    y: (lane: number) => firstLane + gap * lane,
  };
}

/** Ends a strip where a slot ends, or else where a phase ends, provided that the strip is then more than half full. */
function rangesOf(bands: readonly Band[], rowCount: number, rowsMax: number) {
  const phases = bands.map((band) => band.from);
  const slots = bands.flatMap((band, index) => (bands[index - 1]?.seq === band.seq ? [] : band.from));
  const ranges: { readonly from: number; readonly to: number }[] = [];
  for (let from = 0; from < rowCount;) {
    const end = from + rowsMax;
    const lastIn = (starts: readonly number[]) => starts.findLast((row) => row > from + rowsMax / 2 && row <= end);
    const to = end >= rowCount ? rowCount : (lastIn(slots) ?? lastIn(phases) ?? end);
    ranges.push({ from, to });
    from = to;
  }
  const [before, last] = ranges.slice(-2);
  if (before !== undefined && last !== undefined && last.to - last.from <= rowsMax / 5)
    ranges.splice(-2, 2, { from: before.from, to: last.to });
  return ranges;
}

const SIZE = 11;
/** A white outline around the letters keeps a label readable where it covers a line. */
const HALO = { stroke: PAPER, "stroke-width": 3.5, "paint-order": "stroke", "stroke-linejoin": "round" } as const;

export interface Label {
  readonly row: number;
  readonly text: string;
  readonly fill?: string;
  /** The colour of a rectangle behind the text. */
  readonly ground?: string;
  /** Where the middle of the text can be, the best place first. */
  readonly places: readonly Point[];
}

type Box = Readonly<Record<"left" | "right" | "top" | "bottom", number>>;

/** Puts each label where it covers the fewest lines, symbols and other labels. */
export function drawLabels(labels: readonly Label[], lines: readonly Segment[], symbols: readonly Point[], area: Box): string {
  const taken: Box[] = symbols.map((point) => boxAround(point, 14, 14));
  const costOf = (box: Box) => {
    const isOutside = box.top < area.top || box.bottom > area.bottom;
    const covered = taken.filter((other) => overlap(box, other)).length;
    return (isOutside ? 50 : 0) + 5 * covered + lines.filter((each) => crosses(each, box)).length;
  };
  return labels
    .map(({ text, fill = INK, ground, places }) => {
      const width = ground === undefined ? widthOf(text) * SMALL_LETTER : widthOf(text) * BOLD_LETTER + 8;
      const height = ground === undefined ? SIZE : SIZE + 4;
      const inside = (x: number) => Math.min(Math.max(x, area.left + width / 2 + 2), area.right - width / 2 - 2);
      const choices = places.map(({ x, y }) => boxAround({ x: inside(x), y }, width, height));
      const costs = choices.map(costOf);
      const best = choices[costs.indexOf(Math.min(...costs))] as Box;
      taken.push(best);
      const [x, y] = [(best.left + best.right) / 2, (best.top + best.bottom) / 2 + SIZE * 0.35];
      const style = { "text-anchor": "middle", "font-size": SIZE, fill };
      if (ground === undefined) return textAt(x, y, text, { ...style, ...HALO });
      const frame = { x: best.left, y: best.top, width, height, rx: 3, fill: ground, stroke: PAPER };
      return tag("rect", frame) + textAt(x, y, text, { ...style, "font-weight": "bold" });
    })
    .join("\n");
}

function boxAround({ x, y }: Point, width: number, height: number): Box {
  return { left: x - width / 2, right: x + width / 2, top: y - height / 2, bottom: y + height / 2 };
}

function overlap(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

/** A line that crosses a box has some of the box's corners on each side. */
function crosses({ start: from, end: to }: Segment, box: Box): boolean {
  const { left, right, top, bottom } = box;
  if (Math.max(from.x, to.x) <= left || Math.min(from.x, to.x) >= right) return false;
  if (Math.max(from.y, to.y) <= top || Math.min(from.y, to.y) >= bottom) return false;
  const isAbove = (x: number, y: number) => (to.x - from.x) * (y - from.y) < (to.y - from.y) * (x - from.x);
  const first = isAbove(left, top);
  return isAbove(right, top) !== first || isAbove(left, bottom) !== first || isAbove(right, bottom) !== first;
}
