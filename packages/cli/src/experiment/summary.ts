import { counted } from "@bft/basics/format";
import { type Unmet, unmetIn } from "@bft/basics/pass/judge";
import type { Observed } from "@bft/basics/pass/requirements";
import { distinct, groupBy, listed } from "@bft/core";
import { protocolNamed, titleOf } from "@bft/core/protocols";
import {
  type Estimate,
  type Experiment,
  estimateOf,
  type Figures,
  faultsOf,
  type Latency,
  type Load,
  loadsOf,
  MODEL,
  type Run,
  settingOf,
  sizesOf,
  sumOf,
} from "@bft/sim/perf";

export interface Row {
  readonly run: Run;
  readonly figures: Figures;
}

/** The median and the 99th percentile of the latency. Null if a run has no answers. */
interface Waits {
  readonly latency: Estimate | null;
  readonly p99: Estimate | null;
}

/** The average of runs that differ only in their seeds. */
export type Point = Run &
  Waits & {
    readonly throughput: Estimate;
    readonly regions: readonly Waits[];
    /** The longest time without an answer. */
    readonly gap: Estimate | null;
    /** The messages per answered operation. */
    readonly messages: Estimate | null;
    readonly keptUp: boolean;
  };

const speedOf = ({ figures }: Row): number => figures.operationsPerSecond;

export function pointOf(rows: readonly Row[]): Point | null {
  const [first] = rows;
  if (first === undefined) return null;
  const average = (of: (figures: Figures) => number | undefined) => {
    const values = rows.flatMap(({ figures }) => of(figures) ?? []);
    return values.length < rows.length ? null : estimateOf(values);
  };
  const waits = (of: (figures: Figures) => Latency | null | undefined) => {
    return { latency: average((figures) => of(figures)?.p50), p99: average((figures) => of(figures)?.p99) };
  };
  return {
    ...first.run,
    throughput: estimateOf(rows.map(speedOf)),
    ...waits((figures) => figures.latencyMs),
    regions: (first.figures.regions ?? []).map((_, place) => waits((figures) => figures.regions?.[place])),
    gap: average((figures) => figures.gapMs),
    messages: average((figures) => figures.messagesPerOperation ?? messagesOfWholeRun(figures)),
    // Clients that wait for answers can't overload a cluster.
    // A run with a fault counts as keeping up, as the fault raises latencies too.
    keptUp: "outstanding" in first.run.load || rows.every(({ figures }) => figures.keptUp || figures.caused !== undefined),
  };
}

export function pointsOf(rows: readonly Row[]): readonly Point[] {
  const groups = groupBy(rows, ({ run: { seed: _, ...same } }) => JSON.stringify(same));
  const points = [...groups.values()].flatMap((group) => pointOf(group) ?? []);
  // Only runs without faults can reveal an overload.
  // If they do, mark the runs with faults at the same cluster and load too.
  const burdenOf = ({ protocol, replicas, load }: Point) => JSON.stringify([protocol, replicas, load]);
  const tooMuch = new Set(points.filter(({ keptUp }) => !keptUp).map(burdenOf));
  return points.map((point) => ({ ...point, keptUp: !tooMuch.has(burdenOf(point)) }));
}

/** The most that one protocol achieves with one number of replicas. */
export interface Limit {
  readonly protocol: string;
  readonly replicas: number;
  /** The average of each seed's fastest run. */
  readonly highest: Point;
  /** The average at about half that speed. */
  readonly half: Point | null;
}

/**
 * `halfOf` accepts runs with up to this share of the highest throughput.
 * It exceeds 0.5, as the highest load is not fully answered.
 */
const HALF_MAX = 0.65;

function halfOf(rows: readonly Row[]): Row | undefined {
  const most = Math.max(...rows.map(speedOf));
  const fromHalf = (row: Row) => Math.abs(speedOf(row) - most / 2);
  const slower = rows.filter((row) => row.figures.keptUp && speedOf(row) <= HALF_MAX * most);
  return slower.sort((a, b) => fromHalf(a) - fromHalf(b))[0];
}

export function limitsOf({ faults }: Experiment, rows: readonly Row[]): readonly Limit[] {
  const sound = rows.filter(({ run }) => run.faults === faults[0].name);
  const clusters = groupBy(sound, ({ run }) => clusterKey(run));
  const fastest = (all: readonly Row[]) => all.toSorted((a, b) => speedOf(b) - speedOf(a))[0];
  return [...clusters.values()].flatMap((cluster) => {
    const highest = pointOf(ofEachSeed(cluster, fastest));
    const half = pointOf(ofEachSeed(cluster, halfOf));
    return highest === null ? [] : [{ protocol: highest.protocol, replicas: highest.replicas, highest, half }];
  });
}

function ofEachSeed(rows: readonly Row[], choose: (rows: readonly Row[]) => Row | undefined): readonly Row[] {
  return [...groupBy(rows, ({ run }) => run.seed).values()].flatMap((seed) => choose(seed) ?? []);
}

export type Cluster = Pick<Point, "protocol" | "replicas">;

export const clusterKey = ({ protocol, replicas }: Cluster): string => `${protocol} ${replicas}`;

/**
 * Returns one run per seed with these faults.
 * Its load is the lowest that the experiment names, or half of the highest found.
 */
export function comparedRows(faults: string, cluster: Cluster, experiment: Experiment, rows: readonly Row[]): readonly Row[] {
  const own = rows.filter(({ run }) => run.faults === faults && clusterKey(run) === clusterKey(cluster));
  const [lowest] = namedLoads(experiment);
  if (lowest !== undefined) return own.filter(({ run }) => loadText(run.load) === lowest);
  return faults === experiment.faults[0].name ? ofEachSeed(own, halfOf) : own;
}

/** @param hasAnswers whether some run of the same protocol has answered a request */
function observedIn({ figures }: Row, hasAnswers: boolean): Observed<"experiment"> {
  const { lies, missed = 0, effects, isAllRefused } = figures;
  // Earlier releases have counted only the lies of all liars together.
  const ofAllLiars = lies === undefined ? [] : [{ seen: lies, why: "no replica lied, although there was a liar" }];
  const planned = { seen: Number(missed === 0), why: "no replica was in a state to have it, or the run ended before its time" };
  return {
    subject: "experiment",
    counts: {
      runs: [{ seen: Number(hasAnswers), why: "no request was answered; lower the load, or raise the duration" }],
      fault: [planned, ...(effects?.fault ?? [])],
      lie: effects?.lie ?? ofAllLiars,
      message: effects?.message ?? [],
      service: [{ seen: Number(!isAllRefused), why: "the service has refused each operation; fix it, or name other operations" }],
    },
  };
}

/** False if a fault of the run never took effect. Its figures are then those of a cluster without that fault. */
export function hadItsFaults(row: Row): boolean {
  return unmetIn([observedIn(row, true)]).length === 0;
}

/** One entry for each requirement that some runs miss. A single run without answers is a result, as under overload. */
export function unmetOf(rows: readonly Row[]): readonly Unmet[] {
  const answering = new Set(rows.filter(({ figures }) => sumOf(figures.timeline) > 0).map(({ run }) => run.protocol));
  const all = rows.flatMap((row) => unmetIn([observedIn(row, answering.has(row.run.protocol))]).map((unmet) => ({ row, unmet })));
  return [...groupBy(all, ({ unmet }) => unmet.requirement).values()].map((same) => {
    const [{ unmet }] = same;
    const such = distinct(same.map(({ row }) => row));
    return { ...unmet, text: `in ${counted(such.length, "run")} (${namesOf(such)}), ${unmet.text}` };
  });
}

function namesOf(rows: readonly Row[]): string {
  return listed(distinct(rows.map(({ run }) => `${titleOf(run.protocol)} with "${run.faults}"`)));
}

export function warningsAbout({ load }: Experiment, rows: readonly Row[]): readonly string[] {
  // The search for the highest load tries loads that are far too high, so runs without answers are normal there.
  const needsAnswers = ({ caused }: Figures) => load.kind !== "saturation" || caused !== undefined;
  const warnings: Readonly<Record<string, (figures: Figures) => boolean>> = {
    "RUNS had no answers after the warm-up": (figures) => figures.latencyMs === null && needsAnswers(figures),
    "RUNS ended before the others had recovered from a crash, so its whole cost is unknown": ({ unfelt, latencyMs }) =>
      unfelt === true && latencyMs !== null,
    "an earlier release measured RUNS, which might differ from new ones (--out with a new folder repeats all)": ({ model }) =>
      model !== MODEL,
  };
  const texts = Object.entries(warnings).flatMap(([text, applies]) => {
    const such = rows.filter(({ figures }) => applies(figures));
    return such.length === 0 ? [] : `${text.replace("RUNS", counted(such.length, "run"))}: ${namesOf(such)}`;
  });
  return [...unmetOf(rows).map(({ text }) => text), ...texts];
}

function messagesOfWholeRun({ messages, timeline }: Figures): number | undefined {
  return sumOf(timeline) > 0 && messages > 0 ? messages / sumOf(timeline) : undefined;
}

export function loadText(load: Load): string {
  if ("rate" in load) return `${load.rate} requests/s in total`;
  return `${counted(load.clients, "client")} with ${counted(load.outstanding, "open request")} each`;
}

export function byAmount(a: Load, b: Load): number {
  const amountOf = (load: Load) => ("rate" in load ? load.rate : load.clients);
  return amountOf(a) - amountOf(b);
}

/** The loads that the file names, lowest first. Empty in a search for saturation. */
function namedLoads({ load }: Experiment): readonly string[] {
  return loadsOf(load).toSorted(byAmount).map(loadText);
}

export function largestOf(protocol: string, experiment: Experiment): number {
  return Math.max(...sizesOf(experiment, protocol));
}

export function toleratedBy({ protocol, replicas }: Cluster): string {
  const faults = faultsOf(protocol, replicas);
  return protocolNamed(protocol).toleratesLies ? counted(faults, "liar") : `${counted(faults, "crash", "crashes")}, no lies`;
}

export function notesAbout(measure: string, experiment: Experiment, rows: readonly Row[]): readonly string[] {
  const { perRequest } = experiment.operations;
  // Plots count operations, but loads count requests.
  const requests = perRequest === 1 ? [] : [`a request has ${perRequest} operations`];
  if (measure === "throughput" || measure === "messages") {
    const highest = namedLoads(experiment).at(-1);
    const load = highest === undefined ? ["at the highest load"] : [`load: at most ${highest}`, ...requests];
    return measure === "messages" ? [...load, "messages: with requests and replies"] : load;
  }
  const load = [namedLoads(experiment)[0] ?? "half of each cluster's highest load", ...requests];
  const timeouts = rows.slice(0, 1).map(({ run }) => `timeout: ${Math.round(settingOf(experiment, run).viewChangeTimeoutMs)} ms`);
  if (measure === "longest gap") return [...load, "gap: longest time without any answer", ...timeouts];
  const isShort = ({ figures }: Row) => figures.keptUp && sumOf(figures.timeline) < 100 * perRequest;
  return measure === "latency" && rows.some(isShort) ? [...load, "some runs have fewer than 100 requests"] : load;
}
