import { runsOf } from "@bft/core";
import type { TopLevelSpec } from "vega-lite";
import { pointsIn } from "./size.ts";
import { LETTER } from "./vega.ts";

/** All sizes are in points. */
export const FONT = 7.5;
/** The width of the labels next to the vertical axis. */
const AXIS = 24;
const LEFT = 38;
export const RIGHT = 5;
export const panelWidth = (widthMm: number) => pointsIn(widthMm) - LEFT - RIGHT;

export const INK = "#1c2530";
const GRID = "#d5dade";

/** Colours of Okabe and Ito, which colour-blind readers can tell apart. Dashes tell the lines apart in grey print. */
export const LOOKS = [
  { colour: "#0072b2", dashes: [1, 0] },
  { colour: "#d55e00", dashes: [3, 1.5] },
  { colour: "#009e73", dashes: [1, 1.2] },
  { colour: "#cc79a7", dashes: [6, 1.5] },
  { colour: "#e69f00", dashes: [5, 1.2, 1, 1.2] },
  { colour: "#56b4e9", dashes: [2, 2.5] },
] as const;

export const PLOT_STYLE: NonNullable<TopLevelSpec["config"]> = {
  font: "Helvetica, Arial, sans-serif",
  background: "white",
  view: { stroke: null },
  line: { strokeWidth: 1 },
  title: { fontSize: FONT, anchor: "start", color: INK },
  axis: {
    labelFontSize: FONT,
    titleFontSize: FONT,
    titleFontWeight: "normal",
    labelColor: INK,
    titleColor: INK,
    domainColor: INK,
    tickColor: INK,
    gridColor: GRID,
    gridWidth: 0.4,
    domainWidth: 0.6,
    tickWidth: 0.6,
    tickSize: 3,
    labelPadding: 2,
    titlePadding: 3,
  },
  axisX: { grid: false, labelFlush: false },
  // A fixed width aligns the vertical axes of all panels.
  axisY: { minExtent: AXIS, maxExtent: AXIS, domain: false, ticks: false },
  legend: { labelFontSize: FONT, labelColor: INK, orient: "top", direction: "horizontal", symbolType: "stroke", offset: 5 },
};

export function seriesLooks(series: readonly string[], others: object = {}) {
  const channel = (look: "colour" | "dashes") => {
    const range = series.map((_, index) => LOOKS[index % LOOKS.length]?.[look]);
    return { field: "series", type: "nominal", title: null, scale: { domain: series, range }, ...others };
  };
  return { color: channel("colour"), strokeDash: channel("dashes") };
}

/** Labels such as 2,000 and 20k. */
export const NUMBER = "format(datum.value, datum.value < 10000 ? ',~f' : '~s')";
/** If the highest value is this many times the lowest, only a logarithmic axis shows both. */
const LOGARITHMIC_FROM = 20;
const POWERS = Array.from({ length: 10 }, (_, power) => 10 ** (power - 2));

/**
 * `intervals` has the ends of the confidence intervals.
 * A logarithmic axis cuts off an interval that reaches far below all values.
 */
export function axisFor(title: string, values: readonly number[], intervals = values) {
  const type = "quantitative";
  const [lowest, highest] = [Math.min(...values), Math.max(...values)];
  if (values.length === 0 || lowest === 0 || highest <= LOGARITHMIC_FROM * lowest) {
    const scale = { type: "linear", domain: [0, Math.max(1, ...intervals)], nice: true };
    return { type, scale, axis: { title, labelExpr: NUMBER, tickCount: 4 } };
  }
  const [from, to] = [Math.max(lowest / 2, Math.min(...intervals)), Math.max(...intervals)];
  const steps = to > 500 * from ? [1] : [1, 2, 5];
  const marks = POWERS.flatMap((power) => steps.map((step) => step * power));
  const domain = [marks.findLast((mark) => mark <= from) ?? from, marks.find((mark) => mark >= to) ?? to] as const;
  const shown = marks.filter((mark) => mark >= domain[0] && mark <= domain[1]);
  const scale = { type: "log", domain, nice: false, clamp: true };
  return { type, scale, axis: { title: `${title}, log scale`, labelExpr: NUMBER, values: shown } };
}

export function titled(title: string, notes: readonly string[], width: number): readonly string[] {
  const lines = runsOf(notes, (line, note) => [...line, note].join("; ").length * LETTER * FONT <= width);
  return [title, ...lines.map((line) => line.join("; "))];
}

interface View {
  readonly title: string | null;
  readonly data: object;
  readonly layers: (x: object) => readonly object[];
}

/** The height of each panel in a plot with 1, 2, 3, or more panels. */
const HEIGHTS = [110, 72, 72, 52] as const;

export function stacked(views: readonly View[], x: object, width: number): object {
  return {
    bounds: "flush",
    spacing: 22,
    vconcat: views.map(({ title, data, layers }, index) => ({
      width,
      height: HEIGHTS[views.length - 1] ?? HEIGHTS[3],
      ...(title !== null && { title: { text: title, frame: "group", offset: 3 } }),
      data,
      layer: layers(index === views.length - 1 ? x : { ...x, axis: { labels: false, ticks: false, title: null } }),
    })),
  };
}

const LABEL_HEIGHT = 9.5;

/** Each fault is a dashed line, with its name above the first panel. */
export function faultsOverTime(faults: readonly Marked[], end: number, width: number) {
  const time = { type: "quantitative", scale: { domain: [0, end], nice: false } };
  const data = { name: "faults" };
  const x = { field: "at", ...time };
  const rule = { data, mark: { type: "rule", color: INK, strokeWidth: 0.6, strokeDash: [2, 1.5] }, encoding: { x } };
  const above = (points: number) => ({ value: { expr: `-${points} - ${LABEL_HEIGHT} * datum.row` } });
  const names = ["left", "right"].map((align) => ({
    data,
    transform: [{ filter: { field: "align", equal: align } }],
    mark: { type: "text", baseline: "bottom", color: INK, fontSize: FONT, align, dx: align === "left" ? 2 : -2 },
    encoding: { x, y: above(1), text: { field: "text" } },
  }));
  const named = [{ ...rule, encoding: { x, y: above(2), y2: { value: "height" } } }, ...names];
  return { time, placed: placedFaults(faults, end, width), layersOf: (panel: number) => (panel === 0 ? named : [rule]) };
}

type Marked = Readonly<{ text: string; at: number }>;

/** Gives each label the lowest row in which it covers neither the label nor the line of a later fault. */
function placedFaults(faults: readonly Marked[], end: number, width: number) {
  const taken: { readonly row: number; readonly x: number; readonly from: number; readonly to: number }[] = [];
  const placed = faults
    .toSorted((a, b) => b.at - a.at)
    .map(({ text, at }) => {
      const x = (at / end) * width;
      const length = LETTER * FONT * text.length + 5;
      const align = x + length > width && x > width / 2 ? "right" : "left";
      const [from, to] = align === "left" ? [x, x + length] : [x - length, x];
      let row = 0;
      const isCovered = (other: (typeof taken)[number]) =>
        other.row === row ? other.from < to && from < other.to : other.row > row && from < other.x && other.x < to;
      while (taken.some(isCovered)) row += 1;
      taken.push({ row, x, from, to });
      return { at, text, row, align };
    });
  return placed.reverse();
}
