import type { Band, Chart } from "@bft/play";
import { pointsIn } from "../picture/size.js";
import { widthOf } from "../terminal/text.js";
import { rolesOf } from "./chart.js";

/** One unit of the drawing is 0.6 points in print. */
const UNITS_PER_POINT = 1 / 0.6;

export const MARGIN = 10;
/** Approximate widths of letters. */
const LETTER = 6.6;
export const SMALL_LETTER = 5.7;
/** A role such as `lies: equivocate` is cut after this many letters. */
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

export type Layout = ReturnType<typeof layoutOf>;

export function layoutOf(chart: Chart, widthMm: number) {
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
    /** Relative to the start of the first strip, as if the chart did not wrap. */
    x: (row: number) => column * (row + 0.5),
    /** Relative to the top of the strip. */
    y: (lane: number) => firstLane + gap * lane,
  };
}

/** Ends a strip where a slot ends, or else where a phase ends, provided that the strip is then more than half full. */
function rangesOf(bands: readonly Band[], rowCount: number, rowsMax: number) {
  const phases = bands.map((band) => band.from);
  const slots = bands.flatMap((band, index) => (bands[index - 1]?.seq === band.seq ? [] : band.from));
  const ranges: { readonly from: number; readonly to: number }[] = [];
  for (let from = 0; from < rowCount; ) {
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
