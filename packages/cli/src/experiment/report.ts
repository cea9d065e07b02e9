import { rmdirSync, rmSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { counted, exact } from "@bft/basics/format";
import { beginsLike, isPresent, takenError } from "@bft/basics/own-files";
import { exitCodeFrom, unmetJson } from "@bft/basics/pass/judge";
import { titleOf } from "@bft/core/protocols";
import { type Estimate, type Experiment, faultsOf, PLOTS, percentText, plainNumber } from "@bft/sim/perf";
import { stringify } from "csv-stringify/sync";
import type { Context } from "../command-line/command.ts";
import { COLUMN_MM } from "../picture/size.ts";
import { PLOT_FORMATS, plotFile } from "../picture/vega.ts";
import { type Line, span } from "../terminal/line.ts";
import { column, tableLines } from "../terminal/table.ts";
import { plotOf } from "./plots.ts";
import { hasManifest, MANIFEST, type Store } from "./store.ts";
import {
  type Cluster,
  comparedRows,
  hadItsFaults,
  limitsOf,
  loadText,
  type Point,
  pointOf,
  pointsOf,
  type Row,
  toleratedBy,
  unmetOf,
  warningsAbout,
} from "./summary.ts";

/** The folder within the results that has the files of an unfinished experiment (so-far.ts). */
export const SO_FAR = "so-far";

interface Results {
  readonly experiment: Experiment;
  readonly rows: readonly Row[];
  readonly live: readonly Row[];
}

const plotName = (plot: string, format: string) => `${plot.replaceAll(" ", "-")}.${format}`;

function fileNamesOf({ plots }: Experiment): readonly string[] {
  const pictures = plots.flatMap((plot) => PLOT_FORMATS.map((format) => plotName(plot, format)));
  return ["runs.csv", "live.csv", "summary.md", ...pictures];
}

/** How the files of the results begin. A PNG has no such mark, and is bft's if the SVG with its name is. */
const BEGINNINGS: Readonly<Record<string, RegExp>> = {
  ".csv": /^protocol,replicas,faults,seed,|^\s*$/,
  ".md": /^# .*\n\d+ seeds?, runs of at least /s,
  ".svg": /^<svg [^>]*class="marks"/,
  ".json": /vega-lite/,
};

/** Refuses a folder in which the results would overwrite files of the user. */
export function refuseTakenNames({ folder, experiment }: Store): void {
  const files = fileNamesOf(experiment).flatMap((name) => [path.join(folder, name), path.join(folder, SO_FAR, name)]);
  const isOwn = (file: string) => {
    const marked = file.replace(/\.png$/, ".svg");
    return hasManifest(folder) && beginsLike(marked, BEGINNINGS[path.extname(marked)] ?? /$./);
  };
  const manifest = path.join(folder, MANIFEST);
  const taken = isPresent(manifest) && !hasManifest(folder) ? manifest : files.find((file) => isPresent(file) && !isOwn(file));
  if (taken !== undefined) throw takenError(taken, "keep the results in another folder");
}

/** Writes the tables and plots into the folder `within` the store. Returns the files that are for people. */
export async function writeFiles(store: Store, within: string, { experiment, rows, live }: Results): Promise<readonly string[]> {
  const files: string[] = [];
  const write = (name: string, content: string | Uint8Array) => {
    store.write(path.join(within, name), content);
    if (!name.endsWith(".json")) files.push(path.join(store.folder, within, name));
  };
  write("runs.csv", csvOf(rows, experiment));
  if (live.length > 0) write("live.csv", csvOf(live, experiment));
  write("summary.md", summaryText({ experiment, rows, live }));
  for (const name of PLOTS.filter((each) => experiment.plots.includes(each))) {
    const plot = plotOf(name, experiment, { simulated: rows.filter(hadItsFaults), live: live.filter(hadItsFaults) }, COLUMN_MM);
    for (const format of PLOT_FORMATS) write(plotName(name, format), await plotFile(plot, format, COLUMN_MM));
  }
  return files;
}

export async function writeReport(store: Store, live: readonly Row[], { output }: Context): Promise<number> {
  const { experiment } = store;
  // The runs can have taken hours since the last check.
  refuseTakenNames(store);
  const rows = store.rows();
  const table = tableOf(experiment, rows);
  const measured = live.length === 0 ? null : tableOf(experiment, live);
  const warnings = warningsAbout(experiment, [...rows, ...live]);
  const files = await writeFiles(store, "", { experiment, rows, live });
  for (const name of fileNamesOf(experiment)) rmSync(path.join(store.folder, SO_FAR, name), { force: true });
  orNull(() => rmdirSync(path.join(store.folder, SO_FAR)));
  const limits = limitsOf(experiment, rows.filter(hadItsFaults));
  const silent = rows.filter(({ figures }) => figures.latencyMs === null).length;
  const unmet = unmetOf([...rows, ...live]);
  output.object({
    folder: store.folder,
    files,
    runs: rows.length,
    withoutAnswers: silent,
    limits,
    warnings,
    unmet: unmetJson(unmet),
  });
  output.lines([
    ...linesOf(table),
    [],
    ...(measured === null ? [] : [[span("with real processes on this host", "strong")], ...linesOf(measured), []]),
    ...warnings.map((warning) => [span(warning, "warn" as const)]),
    ...files.map((file, index) => [span(index === 0 ? "wrote  " : "       ", "dim"), span(file)]),
  ]);
  return exitCodeFrom({ hasFailed: false }, unmet);
}

interface Table {
  readonly titles: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * If the experiment searches for the highest load, the table shows the runs at half of that load.
 * Otherwise, it shows all loads.
 */
export function tableOf(experiment: Experiment, all: readonly Row[]): Table {
  const rows = all.filter(hadItsFaults);
  const cluster = (of: Cluster) => [titleOf(of.protocol), String(of.replicas), toleratedBy(of)];
  const timeText = (estimate: Estimate | null) => (estimate === null ? "no answers" : `${rounded(estimate)} ms`);
  const waits = ({ latency, p99, gap }: Point) => [timeText(latency), timeText(p99), gap === null ? "unknown" : timeText(gap)];
  const titles = ["median latency", "99th percentile", "longest gap"];
  if (experiment.load.kind === "saturation") {
    return {
      titles: ["protocol", "replicas", "tolerates", "most operations/s", "at half of it", ...titles],
      rows: limitsOf(experiment, rows).flatMap((limit) =>
        experiment.faults.map(({ name }) => {
          const point = pointOf(comparedRows(name, limit, experiment, rows));
          const found = point === null ? titles.map(() => "not run") : waits(point);
          return [...cluster(limit), rounded(limit.highest.throughput), name, ...found];
        }),
      ),
    };
  }
  return {
    titles: ["protocol", "replicas", "tolerates", "faults", "load", "operations/s", ...titles],
    rows: pointsOf(rows).map((point) => [
      ...cluster(point),
      point.faults,
      loadText(point.load),
      `${rounded(point.throughput)}${point.keptUp ? "" : " (overloaded)"}`,
      ...waits(point),
    ]),
  };
}

export function linesOf({ titles, rows }: Table): readonly Line[] {
  const columns = titles.map((title, index) => {
    const cell = (row: readonly string[]) => span(row[index] ?? "");
    return column(title, Math.max(0, ...rows.map((row) => cell(row).text.length)), 1, cell, index === 0 ? "left" : "right");
  });
  return tableLines(columns, rows);
}

function rounded({ mean, margin }: Estimate): string {
  let decimals = 2;
  if (mean >= 10) decimals = 1;
  if (mean >= 100) decimals = 0;
  return margin === null ? exact(mean, decimals) : `${exact(mean, decimals)} ± ${exact(margin, decimals)}`;
}

/** Users choose the names of faults and protocols. */
const markdownCell = (text: string) => text.replaceAll(/[\\|<*`[]/g, "\\$&").replaceAll("\n", " ");

function summaryText({ experiment, rows, live }: Results): string {
  const { name, about, seeds, costsFrom, latencies, common, operations } = experiment;
  const tableText = ({ titles, rows: body }: Table) =>
    [titles, titles.map(() => "---"), ...body].map((cells) => `| ${cells.map(markdownCell).join(" | ")} |`).join("\n");
  const { megabitsPerSecond, durationMs, loss, jitter } = common;
  const bandwidth =
    megabitsPerSecond === null ? "unlimited bandwidth" : `${plainNumber(megabitsPerSecond)} Mbit/s for each replica`;
  const network = `${bandwidth}, ${percentText(loss)} loss, ${percentText(jitter)} jitter`;
  const regions = `${counted(latencies.names.length, "region")}: ${latencies.names.join(", ")}`;
  const reads = `${percentText(operations.reads)} reads`;
  const setup = `${counted(seeds, "seed")}, runs of at least ${plainNumber(Math.round(durationMs) / 1000)} s, costs "${costsFrom}", ${network}, ${reads}, ${regions}.`;
  const margins = seeds > 1 ? " ± is the 95% confidence interval." : "";
  const real = "Measured with real processes on one host, whose messages wait as long as between the regions:";
  const paragraphs = [
    `# ${name}`,
    ...(about === null ? [] : [about]),
    `${setup}\nThese figures are simulated. The longest gap is the longest time without any answer.${margins}`,
    tableText(tableOf(experiment, rows)),
    ...warningsAbout(experiment, [...rows, ...live]).map((warning) => `**Note:** ${warning}.`),
    ...(live.length === 0 ? [] : [real, tableText(tableOf(experiment, live))]),
  ];
  return `${paragraphs.join("\n\n")}\n`;
}

/** The columns of `runs.csv`. Numbers are rounded, so that the file is the same on every machine. */
function columnsOf({ run, figures }: Row) {
  const { protocol, replicas, faults, seed, load } = run;
  const { latencyMs, unfelt } = figures;
  const hasShown = unfelt ? "no" : "yes";
  return {
    protocol,
    replicas,
    faults,
    seed,
    clients: load.clients,
    requests_per_second: "rate" in load ? load.rate : "",
    outstanding_per_client: "outstanding" in load ? load.outstanding : "",
    answered_operations_per_second: figures.operationsPerSecond.toFixed(1),
    keeps_up: keepsUp(figures),
    latency_mean_ms: latencyMs?.mean.toFixed(2),
    latency_median_ms: latencyMs?.p50.toFixed(2),
    latency_p99_ms: latencyMs?.p99.toFixed(2),
    warm_up_ms: figures.warmUpMs.toFixed(0),
    busiest_processor: figures.busiest.toFixed(3),
    processor_us_per_operation: figures.processorUs?.toFixed(1),
    busiest_link_mbit_per_s: figures.megabitsOut.toFixed(2),
    messages: figures.messages,
    f: faultsOf(protocol, replicas),
    longest_gap_ms: figures.gapMs?.toFixed(2),
    what_happened: figures.caused?.join("; "),
    crash_has_shown: unfelt === undefined ? "" : hasShown,
  };
}

function keepsUp({ latencyMs, keptUp, caused }: Row["figures"]): string {
  if (latencyMs === null) return "no answers";
  if (keptUp) return "yes";
  // A fault can make latencies grow too, so a run with a fault cannot show whether the load was too high.
  return caused === undefined ? "no" : "unknown";
}

export function csvOf(rows: readonly Row[], { latencies }: Experiment): string {
  const regions = latencies.names.length === 1 ? [] : latencies.names;
  const [first = {}] = rows.map(columnsOf);
  const cellsOf = (row: Row) => [
    ...Object.values(columnsOf(row)).map((cell) => cell ?? ""),
    ...regions.map((_, place) => row.figures.regions?.[place]?.p50.toFixed(2) ?? ""),
  ];
  return stringify([[...Object.keys(first), ...regions.map((name) => `latency_median_ms_${name}`)], ...rows.map(cellsOf)]);
}
