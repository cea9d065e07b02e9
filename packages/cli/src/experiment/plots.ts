import { counted } from "@bft/basics/format";
import { ascending, distinct, groupBy, truthy } from "@bft/core";
import { protocolNamed, titleOf } from "@bft/core/protocols";
import { type Estimate, type Experiment, faultsOf, type PlotName } from "@bft/sim/perf";
import type { TopLevelSpec } from "vega-lite";
import { axisFor, NUMBER, PLOT_STYLE, panelWidth, RIGHT, seriesLooks, stacked, titled } from "../picture/plot-style.ts";
import {
  byAmount,
  clusterKey,
  comparedRows,
  type Limit,
  largestOf,
  limitsOf,
  notesAbout,
  type Point,
  pointOf,
  pointsOf,
  type Row,
} from "./summary.ts";
import { overTime } from "./time-plot.ts";

type Rows = Readonly<Record<"simulated" | "live", readonly Row[]>>;

interface Dot {
  readonly x: number | string;
  readonly y: number;
  readonly low: number;
  readonly high: number;
  readonly series: string;
  /** A line connects the dots with the same `series` and `size`, sorted by `order`. */
  readonly size: string;
  readonly order: number;
  readonly isOverloaded?: true;
}

interface Panel {
  readonly title: string | null;
  readonly dots: readonly Dot[];
}

export function plotOf(name: PlotName, experiment: Experiment, rows: Rows, widthMm: number): TopLevelSpec {
  const width = panelWidth(widthMm) - RIGHT;
  const { protocols, seeds } = experiment;
  const hasLive = rows.live.length > 0;
  const entries = protocols.length * (hasLive ? 2 : 1);
  const legend = {
    ...PLOT_STYLE.legend,
    ...(entries > 3 && { columns: Math.ceil(entries / 2) }),
    layout: { top: { anchor: "start", direction: "vertical", margin: 2 } },
  };
  const source = hasLive ? "simulated and measured" : "simulated";
  return {
    $schema: "https://vega.github.io/schema/vega-lite/v6.json",
    description: `${experiment.name}: ${name}; ${counted(protocols.length, "protocol")}, ${counted(seeds, "seed")}, ${source}`,
    padding: { left: 1, top: 1, bottom: 1, right: RIGHT },
    config: { ...PLOT_STYLE, legend },
    ...(name === "throughput over time" ? overTime(experiment, rows.simulated, width) : dotPlot(name, experiment, rows, width)),
  } as TopLevelSpec;
}

const Y_TITLES: Readonly<Record<string, string>> = {
  throughput: "highest operations/s",
  latency: "latency (ms)",
  "longest gap": "gap (ms)",
  messages: "messages per operation",
};

function dotPlot(name: string, experiment: Experiment, { simulated, live }: Rows, width: number): object {
  const [measure = "", along = ""] = name.split(" over ");
  const measured = panelsOf(measure, along, experiment, live);
  const together = panelsOf(measure, along, experiment, simulated).map(({ title, dots }, index) => {
    const real = (measured[index]?.dots ?? []).map((dot) => ({ ...dot, series: `${dot.series}, real` }));
    return { title, dots: [...dots, ...real] };
  });
  const panels = along === "throughput" ? together.flatMap((panel) => untangled(panel, experiment)) : together;
  const all = panels.flatMap(({ dots }) => dots);
  const named = new Set(all.map((dot) => dot.series));
  const series = experiment.protocols
    .map((protocol) => seriesOf(protocol, experiment))
    .flatMap((title) => [title, `${title}, real`].filter((each) => named.has(each)));
  const keptUp = all.filter((dot) => dot.isOverloaded !== true);
  const values = (keptUp.length > 0 ? keptUp : all).map((dot) => dot.y);
  const intervals = all.flatMap(({ low, high }) => [low, high]);
  const y = axisFor(Y_TITLES[measure] ?? "", values, intervals);
  const notes = truthy([
    ...(along === "throughput" ? ["each point: the median at one load"] : notesAbout(measure, experiment, simulated)),
    ...(along === "regions" ? [] : hiddenLines(panels, series)),
    all.some((dot) => dot.isOverloaded) && "hollow: overloaded, so its height means nothing",
    experiment.seeds > 1 && "bars: 95% confidence intervals",
    live.length > 0 && "real: measured with real processes",
    series.some((each) => each.includes(ONLY_CRASHES)) && `${ONLY_CRASHES} tolerates crashes, but no Byzantine faults`,
  ]);
  const x = { field: "x", ...xAxis(along, experiment, all, notes, width) };
  const legend = { symbolType: null, symbolSize: 16 };
  const { color, strokeDash } = seriesLooks(series, along === "regions" ? { legend } : {});
  const sizes = distinct(all.map((dot) => dot.size));
  const shape = { field: "size", type: "nominal", title: null, legend, scale: { domain: sizes, range: SHAPES } };
  const isOverloaded = "datum.isOverloaded === true";
  const layers = (x: object) => {
    const encoding = { x, y: { field: "y", ...y }, color };
    const point = {
      ...encoding,
      ...(sizes.length > 1 && panels.length === 1 && { shape }),
      // Offsets keep equal values from hiding each other, and shapes tell the protocols apart in grey print.
      ...(along === "regions" && {
        xOffset: { field: "series", scale: { domain: series } },
        shape: { ...shape, field: "series", scale: { domain: series, range: SHAPES } },
      }),
    };
    const dashes = { strokeDash, detail: { field: "size" }, order: { field: "order" } };
    const mark = { type: "point", size: 16, opacity: 1 };
    return [
      { mark: { type: "rule", strokeWidth: 0.6 }, encoding: { ...encoding, y: { field: "low", ...y }, y2: { field: "high" } } },
      // Regions have no order, so lines between them would suggest a trend.
      ...(along === "regions" ? [] : [{ mark: "line", encoding: { ...encoding, ...dashes } }]),
      { transform: [{ filter: `!(${isOverloaded})` }], mark: { ...mark, filled: true }, encoding: point },
      { transform: [{ filter: isOverloaded }], mark: { ...mark, fill: "white", strokeWidth: 0.8 }, encoding: point },
    ];
  };
  const views = panels.map(({ title, dots }) => ({ title, data: { values: dots }, layers }));
  return stacked(views, x, width);
}

/** If two lines differ by at most this share, one covers the other. */
const HIDDEN = 0.03;

function hiddenLines(panels: readonly Panel[], series: readonly string[]): readonly string[] {
  const isHidden = (lower: string, upper: string) =>
    panels.every(({ dots }) => {
      const below = dots.filter((dot) => dot.series === lower);
      const above = dots.filter((dot) => dot.series === upper);
      const isClose = ({ x, y }: Dot) => above.some((dot) => dot.x === x && Math.abs(dot.y - y) <= HIDDEN * dot.y);
      return below.length > 0 && below.every(isClose);
    });
  return series.flatMap((upper, i) =>
    series.slice(0, i).flatMap((lower) => (isHidden(lower, upper) ? `${lower} and ${upper} are nearly equal` : [])),
  );
}

const ONLY_CRASHES = "*";

function seriesOf(protocol: string, { protocols }: Experiment): string {
  const toleratesLies = (name: string) => protocolNamed(name).toleratesLies;
  return titleOf(protocol) + (protocols.some(toleratesLies) && !toleratesLies(protocol) ? ONLY_CRASHES : "");
}

function xAxis(along: string, { latencies }: Experiment, dots: readonly Dot[], notes: readonly string[], width: number) {
  if (along === "regions") {
    const axis = { title: titled("region of the clients", notes, width), labelAngle: -30 };
    return { type: "nominal", scale: { type: "band", domain: latencies.names, paddingInner: 0.3 }, axis };
  }
  const values = dots.flatMap(({ x }) => (typeof x === "number" ? x : []));
  if (along === "throughput") {
    const { type, scale, axis } = axisFor("throughput (operations/s)", values);
    return { type, scale: { ...scale, nice: false }, axis: { ...axis, title: titled(axis.title, notes, width) } };
  }
  const sizes = ascending(new Set(values));
  const scale = { type: "log", base: 2, domain: [0.9 * Math.min(...sizes), 1.1 * Math.max(...sizes)], nice: false };
  const title = `${along === "f" ? "faulty replicas that are tolerated (f)" : "replicas"}, log scale`;
  return { type: "quantitative", scale, axis: { values: sizes, labelExpr: NUMBER, title: titled(title, notes, width) } };
}

const SHAPES = ["circle", "square", "triangle-up", "cross", "diamond", "triangle-down"];

const LINES_MAX = 8;

function untangled(panel: Panel, { protocols }: Experiment): readonly Panel[] {
  const sizes = [...groupBy(panel.dots, ({ size }) => size)];
  const isTangled = sizes.length * protocols.length > LINES_MAX && protocols.length > 1;
  return isTangled ? sizes.map(([title, dots]) => ({ title, dots })) : [panel];
}

type Field = "throughput" | "latency" | "p99" | "gap" | "messages";

function panelsOf(measure: string, along: string, experiment: Experiment, rows: readonly Row[]): readonly Panel[] {
  if (along === "throughput") return [{ title: null, dots: curve(experiment, rows) }];
  const limits = limitsOf(experiment, rows);
  const panel = (title: string | null, field: Field, pointFor: (limit: Limit) => Point | null) => ({
    title,
    dots: limits.flatMap((limit) => {
      const point = pointFor(limit);
      return dotsAt(along === "f" ? faultsOf(limit.protocol, limit.replicas) : limit.replicas, point?.[field], point, experiment);
    }),
  });
  const compared = (plan: string) => (limit: Limit) => pointOf(comparedRows(plan, limit, experiment, rows));
  const quiet = compared(experiment.faults[0].name);
  const when = experiment.faults.length === 1 ? "" : ", without faults";
  // Hollow dots mark overloaded runs.
  // The highest throughput often comes from such a run but is still valid, so set `keptUp`.
  if (measure === "throughput" || measure === "messages")
    return [panel(null, measure, ({ highest }) => ({ ...highest, keptUp: true }))];
  if (measure === "longest gap")
    return experiment.faults.map(({ name, faults }) => {
      const what = faults.map((fault) => fault.replace(/(?<!\s)\s*@\s*/, " at ")).join(", ");
      return panel(faults.length === 0 ? "without faults" : `${name}: ${what}`, "gap", compared(name));
    });
  const measures = { median: "latency", "99th percentile": "p99" } as const;
  if (along !== "regions") return Object.entries(measures).map(([title, field]) => panel(`${title}${when}`, field, quiet));
  const largest = limits.filter(({ protocol, replicas }) => replicas === largestOf(protocol, experiment));
  const sizes = new Set(largest.map(({ replicas }) => replicas));
  return Object.entries(measures).map(([title, field]) => ({
    title: `${title}, ${sizes.size === 1 ? `${[...sizes][0]} replicas` : "largest clusters"}`,
    dots: largest.flatMap((limit) => {
      const point = quiet(limit);
      return experiment.latencies.names.flatMap((name, place) => dotsAt(name, point?.regions[place]?.[field], point, experiment));
    }),
  }));
}

function dotsAt(x: Dot["x"], value: Estimate | null | undefined, point: Point | null, experiment: Experiment): readonly Dot[] {
  if (point === null || value == null) return [];
  const [y, margin] = [value.mean, value.margin ?? 0];
  const line = { series: seriesOf(point.protocol, experiment), size: "", order: typeof x === "number" ? x : 0 };
  return [{ x, y, low: Math.max(0, y - margin), high: y + margin, ...line, ...(!point.keptUp && { isOverloaded: true }) }];
}

/**
 * Under overload, latency grows without limit.
 * So the plot caps it at this factor times the highest latency without overload.
 */
const ABOVE = 1.3;

/**
 * Returns one line of dots for each cluster: all loads that it keeps up with, and the lowest load that overloads it.
 */
function curve(experiment: Experiment, rows: readonly Row[]): readonly Dot[] {
  const points = pointsOf(rows).filter((point) => point.faults === experiment.faults[0].name);
  const highest = Math.max(...points.flatMap(({ keptUp, latency }) => (keptUp && latency !== null ? latency.mean : [])));
  const limit = Number.isFinite(highest) ? ABOVE * highest : Number.POSITIVE_INFINITY;
  return [...groupBy(points, clusterKey).values()].flatMap((cluster) => {
    const byLoad = cluster.filter(({ latency }) => latency !== null).toSorted((a, b) => byAmount(a.load, b.load));
    const tooMuch = byLoad.find(({ keptUp }, index) => !keptUp && byLoad.slice(index).every((later) => !later.keptUp));
    return byLoad
      .filter((point) => point.keptUp || point === tooMuch)
      .flatMap((point) => dotsAt(point.throughput.mean, point.latency, point, experiment))
      .map((dot, order) => {
        const y = Math.min(dot.y, limit);
        return { ...dot, ...(dot.isOverloaded && { y, low: y, high: y }), size: `${cluster[0].replicas} replicas`, order };
      });
  });
}
