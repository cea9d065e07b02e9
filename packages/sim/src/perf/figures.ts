import { ascending, range } from "@bft/core";
import type { Computer } from "./computer.js";
import { timeOf } from "./faults.js";
import type { Setting } from "./setting.js";
import { meanOf, slopeAtLeast, sumOf, warmUpOf } from "./statistics.js";

/** What one run showed. Latencies count from the moment when a request was due. */
export interface Figures {
  /** The first part of the run, which the other figures leave out. */
  readonly warmUpMs: number;
  readonly operationsPerSecond: number;
  /** Null if no request was answered after the warm-up. */
  readonly latencyMs: Latency | null;
  readonly regions?: readonly (Latency | null)[];
  /** The longest time without any answer after the warm-up. Runs of earlier releases lack it. */
  readonly gapMs?: number;
  /** False if more and more requests had to wait. */
  readonly keptUp: boolean;
  /** The share of time for which the busiest replica's processor worked. */
  readonly busiest: number;
  /** All replicas together used this much processor time per answered operation. */
  readonly processorUs: number | null;
  /** The most that a replica sent, in megabits per second. */
  readonly megabitsOut: number;
  readonly messages: number;
  /** How often replicas lied, if the run has liars. */
  readonly lies?: number;
  /** The faults that happened, such as `kill 2 @3500ms`. `missed` counts the faults for which no replica matched. */
  readonly caused?: readonly string[];
  readonly missed?: number;
  /** True if the run ended before a crash had shown its whole cost (see `Observer`). */
  readonly unfelt?: boolean;
  /** Operations that were answered in each hundredth of the planned duration. The run can last longer. */
  readonly timeline: readonly number[];
}

export type Latency = Readonly<Record<"mean" | "p50" | "p99", number>>;

type Used = Pick<Computer, "busyUs" | "helpersUs" | "bytesOut">;

export type MeasuredAnswer = Readonly<{ dueMs: number; atMs: number; operations: number; region: number }>;

export const SLICES = 100;
/** The warm-up and plots use steps of several slices. Replicas answer in batches, so single slices vary too much. */
export const SLICES_IN_STEP = 5;

/** The load is too high if latencies grow significantly faster than this many milliseconds per millisecond. */
const GROWTH_MAX = 0.05;
/** The share of requests that must be answered. The last requests of a run are always still open. */
const ANSWERED_MIN = 0.8;

export interface Observed {
  readonly endMs: number;
  readonly isFelt: boolean;
  readonly caused: readonly string[];
  readonly answers: readonly MeasuredAnswer[];
}

function latencyOf(answers: readonly MeasuredAnswer[]): Latency | null {
  const latencies = ascending(answers.map(({ atMs, dueMs }) => atMs - dueMs));
  const at = (share: number) => latencies[Math.ceil(share * latencies.length) - 1] as number;
  return latencies.length === 0 ? null : { mean: meanOf(latencies), p50: at(0.5), p99: at(0.99) };
}

export function figuresOf(setting: Setting, observed: Observed, replicas: readonly Used[], messages: number): Figures {
  const { durationMs, load, roundTripMs, faults } = setting;
  const { endMs, isFelt, caused, answers } = observed;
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
  // Requests that were due during the warm-up might have waited for the first election, so their latencies don't count.
  const settled = measured.filter(({ dueMs }) => dueMs >= warmUpMs);
  const counted = settled.length === 0 ? measured : settled;
  const times = [warmUpMs, ...ascending(measured.map(({ atMs }) => atMs)), endMs];
  const seconds = (endMs - warmUpMs) / 1000;
  // Latencies can grow in the first half of the run, because batches need a while to reach their final size.
  const later = measured.filter(({ atMs }) => atMs >= endMs / 2);
  const growth = slopeAtLeast(later.map(({ atMs, dueMs }) => [dueMs, atMs - dueMs]));
  const wanted = "rate" in load ? load.rate * seconds : 0;
  // Requests that had piled up during the warm-up must not make the cluster look faster than its load.
  const share = wanted > 0 ? Math.min(1, wanted / measured.length) : 1;
  const answered = sumOf(timeline);
  const most = (of: (replica: Used) => number) => Math.max(...replicas.map(of)) / endMs;
  return {
    warmUpMs,
    operationsPerSecond: (share * sumOf(measured.map(({ operations }) => operations))) / seconds,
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
  const first = timeline.findIndex((operations) => operations > 0);
  const steps = range(Math.floor(timeline.length / SLICES_IN_STEP)).map((step) => answeredInStep(timeline, step));
  return Math.max(first, warmUpOf(steps) * SLICES_IN_STEP);
}

export function answeredInStep(timeline: readonly number[], step: number): number {
  return sumOf(timeline.slice(step * SLICES_IN_STEP, (step + 1) * SLICES_IN_STEP));
}
