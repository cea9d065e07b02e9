import type { Computer } from "./computer.js";
import { timeOf } from "./faults.js";
import type { Setting } from "./setting.js";
import { meanOf, slopeAtLeast, warmUpOf } from "./statistics.js";

/** What one run showed. Latencies count from the moment when a request was due. */
export interface Figures {
  /** The first part of the run, which the other figures leave out. */
  readonly warmUpMs: number;
  readonly operationsPerSecond: number;
  /** Null if no request was answered after the warm-up. */
  readonly latencyMs: Latency | null;
  /** The latencies for the clients of each region, if there are several regions. */
  readonly regions?: readonly (Latency | null)[];
  /** The longest time without any answer after the warm-up. Runs of earlier releases lack it. */
  readonly gapMs?: number;
  /** False if more and more requests had to wait. */
  readonly keptUp: boolean;
  /** The share of time for which the busiest replica's processor worked. */
  readonly busiest: number;
  /** The processor time that all replicas used for each answered operation, or null if there was none. */
  readonly processorUs: number | null;
  /** The most that a replica sent, in megabits per second. */
  readonly megabitsOut: number;
  readonly messages: number;
  /** How often replicas lied, if the run has liars. */
  readonly lies?: number;
  /** The faults that happened, such as `kill 2 @3500ms`, and the number of faults that were skipped because no replica matched. */
  readonly caused?: readonly string[];
  readonly missed?: number;
  /** True if the run ended before a crash had its effect: before the dead replica's turn to lead, or before a new leader took over. */
  readonly unfelt?: boolean;
  /** Operations that were answered in each hundredth of the planned duration. The run can last longer. */
  readonly timeline: readonly number[];
}

export type Latency = Readonly<Record<"mean" | "p50" | "p99", number>>;

type Used = Pick<Computer, "busyUs" | "helpersUs" | "bytesOut">;

/** `region` is the place of the client. */
export type MeasuredAnswer = Readonly<{ dueMs: number; atMs: number; operations: number; region: number }>;

/** The planned duration consists of so many slices. */
export const SLICES = 100;
/** The warm-up and plots use steps of this many slices. Replicas answer in batches, so single slices vary too much. */
export const SLICES_IN_STEP = 5;

/** Rounds `endMs` up to a whole number of steps. The result is at least `durationMs`. */
export function wholeSteps(endMs: number, durationMs: number): number {
  const stepMs = (durationMs / SLICES) * SLICES_IN_STEP;
  return endMs <= durationMs ? durationMs : Math.ceil(endMs / stepMs) * stepMs;
}
/** The load is too high if latencies grow significantly faster than this many milliseconds per millisecond. */
const GROWTH_MAX = 0.05;
/** The share of requests that must be answered. It is below 1 because the last requests are still open. The check also allows for chance. */
const ANSWERED_MIN = 0.8;

interface Observed {
  /** When the run ended, and whether every crash had shown its effect by then. */
  readonly endMs: number;
  readonly isFelt: boolean;
  /** What the faults did. */
  readonly caused: readonly string[];
  readonly answers: readonly MeasuredAnswer[];
  readonly replicas: readonly Used[];
  readonly messages: number;
}

function latencyOf(answers: readonly MeasuredAnswer[]): Latency | null {
  const latencies = answers.map(({ atMs, dueMs }) => atMs - dueMs).sort((a, b) => a - b);
  const at = (share: number) => latencies[Math.ceil(share * latencies.length) - 1] as number;
  return latencies.length === 0 ? null : { mean: meanOf(latencies), p50: at(0.5), p99: at(0.99) };
}

export function figuresOf(
  { durationMs, load, roundTripMs, faults }: Setting,
  { endMs, isFelt, caused, answers, replicas, messages }: Observed,
): Figures {
  const sliceMs = durationMs / SLICES;
  const timeline = Array.from({ length: Math.round(endMs / sliceMs) }, () => 0);
  for (const { atMs, operations } of answers) {
    const slice = Math.min(timeline.length - 1, Math.floor(atMs / sliceMs));
    timeline[slice] = (timeline[slice] as number) + operations;
  }
  // Look for the warm-up only before the first fault, so that an outage doesn't count as warm-up.
  const quietMs = Math.min(durationMs, ...faults.map(timeOf).filter((atMs) => atMs > 0));
  const warmUpMs = sliceMs * warmUpSlices(timeline.slice(0, Math.ceil(quietMs / sliceMs)));
  const measured = answers.filter(({ atMs }) => atMs >= warmUpMs);
  // For latencies, leave out requests that were due during the warm-up, because they might have waited for the first leader's election.
  const settled = measured.filter(({ dueMs }) => dueMs >= warmUpMs);
  const counted = settled.length === 0 ? measured : settled;
  const times = [warmUpMs, ...measured.map(({ atMs }) => atMs).sort((a, b) => a - b), endMs];
  const seconds = (endMs - warmUpMs) / 1000;
  // Measure the growth of latencies only in the second half of the run, because batches need a while to reach their final size.
  const later = measured.filter(({ atMs }) => atMs >= endMs / 2);
  const growth = slopeAtLeast(later.map(({ atMs, dueMs }) => [dueMs, atMs - dueMs]));
  const wanted = "rate" in load ? load.rate * seconds : 0;
  // Requests that had piled up during the warm-up must not make the cluster look faster than its load.
  const share = wanted > 0 ? Math.min(1, wanted / measured.length) : 1;
  const answered = timeline.reduce((sum, operations) => sum + operations, 0);
  const most = (of: (replica: Used) => number) => Math.max(...replicas.map(of)) / endMs;
  return {
    warmUpMs,
    operationsPerSecond: (share * measured.reduce((sum, { operations }) => sum + operations, 0)) / seconds,
    latencyMs: latencyOf(counted),
    ...(roundTripMs.length > 1 && {
      regions: roundTripMs.map((_, place) => latencyOf(counted.filter(({ region }) => region === place))),
    }),
    gapMs: times.reduce((longest, atMs, index) => Math.max(longest, atMs - (times[index - 1] ?? atMs)), 0),
    keptUp: later.length > 0 && growth <= GROWTH_MAX && measured.length >= ANSWERED_MIN * wanted - Math.sqrt(wanted),
    busiest: most(({ busyUs }) => busyUs / 1000),
    processorUs: answered === 0 ? null : replicas.reduce((sum, { busyUs, helpersUs }) => sum + busyUs + helpersUs, 0) / answered,
    megabitsOut: most(({ bytesOut }) => (8 * bytesOut) / 1000),
    messages,
    ...(faults.length > 0 && { caused, missed: faults.length - caused.length, unfelt: !isFelt }),
    timeline,
  };
}

function warmUpSlices(timeline: readonly number[]): number {
  const first = Math.max(
    0,
    timeline.findIndex((operations) => operations > 0),
  );
  const groups = Array.from({ length: Math.floor(timeline.length / SLICES_IN_STEP) }, (_, group) =>
    timeline.slice(group * SLICES_IN_STEP, (group + 1) * SLICES_IN_STEP).reduce((sum, operations) => sum + operations, 0),
  );
  return Math.max(first, warmUpOf(groups) * SLICES_IN_STEP);
}
