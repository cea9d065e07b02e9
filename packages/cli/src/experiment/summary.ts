import { groupBy, listed } from "@bft/core";
import { protocolNamed, titleOf } from "@bft/core/protocols";
import { type Experiment, estimateOf, type Figures, faultsOf, type Latency, type Load, settingOf, sizesOf } from "@bft/sim/perf";
import { sum } from "../command-line/median.js";
import { counted } from "../terminal/text.js";
import type { Row } from "./rows.js";

export type Estimate = ReturnType<typeof estimateOf>;

/** The average of several seeds. */
export type Point = NonNullable<ReturnType<typeof pointOf>>;

function pointOf(rows: readonly Row[]) {
  const [first] = rows;
  if (first === undefined) return null;
  /** Null if a run lacks the figure, for example because it had no answers. */
  const average = (of: (figures: Figures) => number | undefined) => {
    const values = rows.flatMap(({ figures }) => of(figures) ?? []);
    return values.length < rows.length ? null : estimateOf(values);
  };
  /** The median and the 99th percentile. */
  const waits = (of: (figures: Figures) => Latency | null | undefined) => {
    return { latency: average((figures) => of(figures)?.p50), p99: average((figures) => of(figures)?.p99) };
  };
  return {
    ...first.run,
    throughput: estimateOf(rows.map(({ figures }) => figures.operationsPerSecond)),
    ...waits((figures) => figures.latencyMs),
    /** The latencies of the clients in each region. Empty if there is only one. */
    regions: (first.figures.regions ?? []).map((_, place) => waits((figures) => figures.regions?.[place])),
    /** The longest time without an answer. */
    gap: average((figures) => figures.gapMs),
    /** The messages per answered operation. */
    messages: average((figures) =>
      answeredIn(figures) > 0 && figures.messages > 0 ? figures.messages / answeredIn(figures) : undefined,
    ),
    // A closed loop cannot overload a cluster. In a run with a fault, growing latencies do not prove an overload.
    keptUp: "outstanding" in first.run.load || rows.every(({ figures }) => figures.keptUp || figures.caused !== undefined),
  };
}

function answeredIn({ timeline }: Figures): number {
  return sum(timeline, (operations) => operations);
}

/** Returns a point for each protocol, number of replicas, fault plan and load. */
export function pointsOf(rows: readonly Row[]): readonly Point[] {
  const groups = groupBy(rows, ({ run: { seed: _, ...same } }) => JSON.stringify(same));
  const points = [...groups.values()].flatMap((group) => pointOf(group) ?? []);
  // If a load overloads a cluster without faults, it also counts as an overload in the runs with faults.
  const burdenOf = ({ protocol, replicas, load }: Point) => JSON.stringify([protocol, replicas, load]);
  const tooMuch = new Set(points.filter(({ keptUp }) => !keptUp).map(burdenOf));
  return points.map((point) => ({ ...point, keptUp: !tooMuch.has(burdenOf(point)) }));
}

/** What one protocol with one number of replicas can do. */
export type Limit = ReturnType<typeof limitsOf>[number];

/** A run at half of the highest load can have up to this share of the highest throughput, because the highest load leaves requests unanswered. */
const HALF_MAX = 0.65;

/** Returns the run of one seed at about half of its highest throughput. */
function halfOf(rows: readonly Row[]): Row | undefined {
  const most = Math.max(...rows.map(({ figures }) => figures.operationsPerSecond));
  const fromHalf = ({ figures }: Row) => Math.abs(figures.operationsPerSecond - most / 2);
  const [half] = rows
    .filter(({ figures }) => figures.keptUp && figures.operationsPerSecond <= HALF_MAX * most)
    .sort((a, b) => fromHalf(a) - fromHalf(b));
  return half;
}

/**
 * Returns what each protocol with each number of replicas can do. `highest` is the highest throughput of each seed, whatever the load.
 * `half` is the run in which the cluster kept up and reached about half of that throughput.
 */
export function limitsOf({ faults }: Experiment, rows: readonly Row[]) {
  const sound = rows.filter(({ run }) => run.faults === faults[0]?.name);
  const clusters = groupBy(sound, ({ run }) => JSON.stringify([run.protocol, run.replicas]));
  const fastest = (all: readonly Row[]) =>
    all.toSorted((a, b) => b.figures.operationsPerSecond - a.figures.operationsPerSecond)[0];
  return [...clusters.values()].flatMap((cluster) => {
    const [highest, half] = [pointOf(ofEachSeed(cluster, fastest)), pointOf(ofEachSeed(cluster, halfOf))];
    return highest === null ? [] : [{ protocol: highest.protocol, replicas: highest.replicas, highest, half }];
  });
}

function ofEachSeed(rows: readonly Row[], choose: (rows: readonly Row[]) => Row | undefined): readonly Row[] {
  return [...groupBy(rows, ({ run }) => run.seed).values()].flatMap((seed) => choose(seed) ?? []);
}

type Cluster = Pick<Point, "protocol" | "replicas">;

/** Returns one run per seed of `cluster` with the fault plan `faults`, at the load at which clusters are compared. */
export function comparedRows(faults: string, cluster: Cluster, experiment: Experiment, rows: readonly Row[]): readonly Row[] {
  const { protocol, replicas } = cluster;
  const own = rows.filter(({ run }) => run.faults === faults && run.protocol === protocol && run.replicas === replicas);
  const lowest = namedLoad(experiment, Math.min);
  if (lowest !== null) return own.filter(({ run }) => loadText(run.load) === lowest);
  return faults === experiment.faults[0]?.name ? ofEachSeed(own, halfOf) : own;
}

/** Returns the average of `comparedRows`, or null if there are no such runs. */
export function comparedWith(faults: string, cluster: Cluster, experiment: Experiment, rows: readonly Row[]): Point | null {
  return pointOf(comparedRows(faults, cluster, experiment, rows));
}

/** Returns a warning for each problem that makes some runs misleading, such as a fault that never happened. */
export function warningsAbout({ load }: Pick<Experiment, "load">, rows: readonly Row[]): readonly string[] {
  // In a search for saturation, a run without faults may have no answers, because the search also tries loads that are far too high.
  const needsAnswers = ({ caused }: Figures) => load.kind !== "saturation" || caused !== undefined;
  const warnings: Readonly<Record<string, (figures: Figures) => boolean>> = {
    "RUNS had no answers": (figures) => figures.latencyMs === null && needsAnswers(figures),
    "no replica lied in RUNS, although there was a liar": ({ lies }) => lies === 0,
    "a fault did not happen in RUNS, because there was never such a replica": ({ missed = 0 }) => missed > 0,
    "RUNS ended before the others had recovered from a crash, so its whole cost is unknown": ({ unfelt, latencyMs }) =>
      unfelt === true && latencyMs !== null,
    "an earlier release measured RUNS, which might differ from new ones (--out with a new folder repeats all)": ({ gapMs }) =>
      gapMs === undefined,
  };
  return Object.entries(warnings).flatMap(([text, applies]) => {
    const such = rows.filter(({ figures }) => applies(figures));
    const which = new Set(such.map(({ run }) => `${titleOf(run.protocol)} with "${run.faults}"`));
    return such.length === 0 ? [] : `${text.replace("RUNS", counted(such.length, "run"))}: ${listed([...which])}`;
  });
}

export function loadText(load: Load): string {
  if ("rate" in load) return `${load.rate} requests/s in total`;
  return `${counted(load.clients, "client")} with ${counted(load.outstanding, "open request")} each`;
}

/** The lowest or the highest load that the file names, or null if the experiment searches for saturation. */
function namedLoad({ load }: Experiment, choose: typeof Math.min): string | null {
  if (load.kind === "saturation") return null;
  if (load.kind === "rates") return loadText({ clients: load.clients, rate: choose(...load.rates) });
  return loadText({ clients: choose(...load.clients), outstanding: load.outstanding });
}

export function largestOf(protocol: string, experiment: Experiment): number {
  return Math.max(...sizesOf(experiment, protocol));
}

/** Says how many faulty replicas a cluster tolerates, such as `1 liar`. */
export function toleratedBy({ protocol, replicas }: Cluster): string {
  const faults = faultsOf(protocol, replicas);
  return protocolNamed(protocol).toleratesLies ? counted(faults, "liar") : `${counted(faults, "crash", "crashes")}, no lies`;
}

/** Returns the notes that a plot of `measure`, such as `latency`, needs. The first note says at which load the values were measured. */
export function notesAbout(measure: string, experiment: Experiment, rows: readonly Row[]): readonly string[] {
  const { perRequest } = experiment.operations;
  // Plots count operations, but loads count requests.
  const requests = perRequest === 1 ? [] : [`a request has ${perRequest} operations`];
  if (measure === "throughput" || measure === "messages") {
    const highest = namedLoad(experiment, Math.max);
    const load = highest === null ? ["at the highest load"] : [`load: at most ${highest}`, ...requests];
    return measure === "messages" ? [...load, "messages: with requests and replies"] : load;
  }
  const load = [namedLoad(experiment, Math.min) ?? "half of each cluster's highest load", ...requests];
  const timeouts = rows.slice(0, 1).map(({ run }) => `timeout: ${Math.round(settingOf(experiment, run).viewChangeTimeoutMs)} ms`);
  if (measure === "longest gap") return [...load, "gap: longest time without any answer", ...timeouts];
  const isShort = ({ figures }: Row) => figures.keptUp && answeredIn(figures) < 100 * perRequest;
  return measure === "latency" && rows.some(isShort) ? [...load, "some runs have fewer than 100 requests"] : load;
}
