import { extname } from "node:path";
import type { TopLevelSpec } from "vega-lite";
import { unknownExtension } from "../picture/extension.ts";
import { axisFor, faultsOverTime, LOOKS, NUMBER, PLOT_STYLE, panelWidth, seriesLooks, stacked } from "../picture/plot-style.ts";
import { PLOT_FORMATS, type PlotFormat } from "../picture/vega.ts";
import { whatWasRun } from "./report.ts";
import type { BenchReport } from "./run.ts";

const LATENCIES = ["median", "99th percentile"];

const SECONDS_MAX = 300;

export function plotFormatOf(file: string): PlotFormat {
  const format = PLOT_FORMATS.find((each) => extname(file).toLowerCase() === `.${each}`);
  if (format === undefined) throw unknownExtension("--plot", file, ".svg, .png or .json");
  return format;
}

export function benchPlot(report: BenchReport, widthMm: number): TopLevelSpec {
  const { sliceMs, operationsPerSecond, medianMs, p99Ms } = report.clients.timeline;
  const lastMs = operationsPerSecond.length * sliceMs;
  const [unit, unitMs] = lastMs <= SECONDS_MAX * 1000 ? ["s", 1000] : ["min", 60_000];
  const slices = operationsPerSecond.map((throughput, slice) => ({
    from: (slice * sliceMs) / unitMs,
    to: ((slice + 1) * sliceMs) / unitMs,
    throughput,
    median: medianMs[slice] ?? null,
    "99th percentile": p99Ms[slice] ?? null,
  }));
  const width = panelWidth(widthMm);
  const faults = report.faults.map(({ text, atMs, failed }) => ({
    text: failed === null ? text : `${text} (failed)`,
    at: atMs / unitMs,
  }));
  const { time, placed, layersOf } = faultsOverTime(faults, lastMs / unitMs, width);
  const axis = { title: `time (${unit})`, tickCount: Math.round(width / 30), labelExpr: NUMBER };
  /** A value applies to its whole slice, so the line connects the beginning and the end of each slice. */
  const edges = { fold: ["from", "to"], as: ["edge", "time"] };
  const latencies = [...medianMs, ...p99Ms].flatMap((ms) => ms ?? []);
  const throughput = (x: object) => {
    const y = { field: "throughput", ...axisFor("operations/s", operationsPerSecond) };
    return [...layersOf(0), { transform: [edges], mark: { type: "line", color: LOOKS[0].colour }, encoding: { x, y } }];
  };
  const latency = (x: object) => {
    const encoding = { x, y: { field: "ms", ...axisFor("latency (ms)", latencies) }, ...seriesLooks(LATENCIES) };
    return [...layersOf(1), { transform: [edges, { fold: LATENCIES, as: ["series", "ms"] }], mark: "line", encoding }];
  };
  const views = [throughput, latency].map((layers) => ({ title: null, data: { name: "slices" }, layers }));
  return {
    $schema: "https://vega.github.io/schema/vega-lite/v6.json",
    description: whatWasRun(report),
    ...(report.cluster.auth === "none" ? { title: "NOT AUTHENTICATED: messages were not signed" } : {}),
    datasets: { slices, faults: placed },
    padding: 1,
    resolve: { legend: { color: "independent", strokeDash: "independent" } },
    ...stacked(views, { field: "time", ...time, axis }, width),
    config: PLOT_STYLE,
  } as unknown as TopLevelSpec;
}
