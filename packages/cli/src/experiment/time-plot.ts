import { exact } from "@bft/basics/format";
import { clamp, distinct, median, range, truthy } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { type Experiment, meanOf, SLICES, SLICES_IN_STEP, settingOf, stepsOf, timeOf } from "@bft/sim/perf";
import { FONT, faultsOverTime, INK, NUMBER, seriesLooks, stacked, titled } from "../picture/plot-style.ts";
import { comparedRows, largestOf, notesAbout, type Row, toleratedBy } from "./summary.ts";

const BESIDE = { align: { expr: "datum.align" }, dx: { expr: "datum.align === 'left' ? 2 : -2" } };

export function overTime(experiment: Experiment, rows: readonly Row[], width: number): object {
  const shown = experiment.faults.length > 1 ? experiment.faults.slice(1) : experiment.faults;
  const names = shown.map(({ name }) => name);
  const panels = experiment.protocols.map((protocol) => {
    const cluster = { protocol, replicas: largestOf(protocol, experiment) };
    const lines = names.map((name) => timeline(name, experiment, comparedRows(name, cluster, experiment, rows)));
    const title = `${titleOf(protocol)}, n = ${cluster.replicas}: tolerates ${toleratedBy(cluster)}`;
    return { title, lines, end: Math.max(0, ...lines.flat().map(({ seconds }) => seconds)) };
  });
  const lastSecond = Math.max(1, ...panels.map(({ end }) => end));
  const top = topOf(panels.map(({ lines }) => lines.flat().map(({ throughput }) => throughput)));
  const texts = distinct(shown.flatMap(({ faults }) => faults));
  const marked = texts.map((text) => ({ text: text.replace(/(?<!\s)\s*@[^@]*$/, ""), at: timeOf(text) / 1000 }));
  const { time, placed, layersOf } = faultsOverTime(marked, lastSecond, width);
  const peaks = panels.map(({ lines }) => lines.flatMap((line) => peaksIn(line, top, lastSecond)));
  const notes = truthy([
    ...notesAbout("time", experiment, rows),
    texts.some((text) => text.startsWith("kill")) && "if leaders rotate, a crash shows in the dead one's turn",
    peaks.some(({ length }) => length > 0) && "peak: answers to requests that had waited",
    panels.some(({ end }) => end < lastSecond) && "grey: the run had ended",
  ]);
  const x = { field: "seconds", ...time, axis: { title: titled("time (s)", notes, width), tickCount: 6 } };
  const axis = { title: "operations/s", labelExpr: NUMBER, tickCount: 3 };
  const y = { field: "throughput", type: "quantitative", scale: { domain: [0, top], nice: false }, axis };
  const series = seriesLooks(names, names.length === 1 ? { legend: null } : {});
  const views = panels.map(({ title, lines, end }, index) => ({
    title,
    data: { values: lines.flat() },
    layers: (x: object) => [
      {
        data: { values: end < lastSecond ? [{ seconds: end, until: lastSecond }] : [] },
        mark: { type: "rect", color: INK, opacity: 0.12 },
        encoding: { x, x2: { field: "until" } },
      },
      ...layersOf(index),
      { mark: { type: "line", interpolate: "step-after", clip: true }, encoding: { x, y, ...series } },
      {
        data: { values: peaks[index] },
        mark: { type: "text", baseline: "top", color: INK, fontSize: FONT, ...BESIDE },
        encoding: { x, y: { value: 1 }, text: { field: "text" } },
      },
    ],
  }));
  return { datasets: { faults: placed }, ...stacked(views, x, width) };
}

/**
 * The axis ends at this multiple of the usual throughput.
 * Otherwise, the peak after an outage would make the rest look flat.
 */
const PEAK = 2.5;

function topOf(panels: readonly (readonly number[])[]): number {
  const usual = panels.map((all) => median(all.filter((value) => value > 0)) ?? 0);
  return clamp(Math.max(...panels.flat()), 1, PEAK * Math.max(...usual));
}

/** A peak that ends after this share of the time axis has no room for a label on its right. */
const LATE = 0.8;

type Step = Readonly<{ seconds: number; throughput: number; series: string }>;

function peaksIn(line: readonly Step[], top: number, lastSecond: number) {
  return line.flatMap(({ throughput, seconds }, index) => {
    const isEnd = throughput <= top || index === line.length - 1;
    const first = line.findLastIndex((step, at) => at < index && step.throughput <= top) + 1;
    if (!isEnd || first >= index) return [];
    const text = `peak: ${exact(Math.max(...line.slice(first, index).map((step) => step.throughput)))}`;
    const isLate = seconds > LATE * lastSecond;
    return isLate ? { seconds: line[first]?.seconds, align: "right", text } : { seconds, align: "left", text };
  });
}

function timeline(series: string, experiment: Experiment, seeds: readonly Row[]): readonly Step[] {
  const [first] = seeds;
  if (first === undefined) return [];
  const stepMs = (settingOf(experiment, first.run).durationMs / SLICES) * SLICES_IN_STEP;
  const runs = seeds.map(({ figures }) => stepsOf(figures.timeline));
  const steps = range(Math.max(...runs.map(({ length }) => length))).map((step) => {
    // Runs can differ in length, because each lasts until its cluster has recovered from all crashes.
    const answered = meanOf(runs.flatMap((run) => run[step] ?? []));
    return { seconds: (step * stepMs) / 1000, throughput: answered / (stepMs / 1000), series };
  });
  // Repeat the last value one step later, so that the last step has a width.
  return [...steps, ...steps.slice(-1).map((last) => ({ ...last, seconds: last.seconds + stepMs / 1000 }))];
}
