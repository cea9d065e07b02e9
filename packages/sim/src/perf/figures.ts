import { type Fault, faultText } from "@bft/basics/faults";
import { type FaultCounts, FaultWatch } from "@bft/basics/pass/fault-watch";
import { ascending, clamp, range, sum } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { simTraits } from "../families.ts";
import { followedIn, type Statuses } from "../scenario/selector.ts";
import type { Computer } from "./computer.ts";
import { timeOf } from "./faults.ts";
import { faultsOf, type Setting } from "./setting.ts";
import { meanOf, slopeAtLeast, sumOf, warmUpOf } from "./statistics.ts";

/** Latencies count from the moment when a request was due. */
export interface Figures {
  /** The `MODEL` that gave these figures. Results saved by older versions of bft lack this field. */
  readonly model?: number;
  /** The first part of the run, which the other figures leave out. */
  readonly warmUpMs: number;
  readonly operationsPerSecond: number;
  /** Null if no request was answered after the warm-up. */
  readonly latencyMs: Latency | null;
  readonly regions?: readonly (Latency | null)[];
  /** The longest time without any answer after the warm-up. Results saved by older versions of bft lack this field. */
  readonly gapMs?: number;
  /** False if more and more requests had to wait. */
  readonly keptUp: boolean;
  /** The share of time for which the busiest replica worked. */
  readonly busiest: number;
  /** The processor time of all replicas together, per answered operation. */
  readonly processorUs: number | null;
  /** The average megabits per second of the replica that sent the most. */
  readonly megabitsOut: number;
  readonly messages: number;
  /** Leaves out the start and the unfinished requests. Real runs, and simulated ones with too few answers, lack it. */
  readonly messagesPerOperation?: number;
  readonly lies?: number;
  /**
   * The faults that happened, such as `kill 2 @3500ms`.
   * `missed` counts planned faults that did not, because no replica matched or was in a state to have them.
   */
  readonly caused?: readonly string[];
  readonly missed?: number;
  /** What its partitions, faulty links and lies have done. Results of 0.14.0 and earlier lack this. */
  readonly effects?: FaultCounts;
  /** True if there were answers, and the service has refused each operation. */
  readonly isAllRefused?: true;
  /** True if the run ended before the cluster had recovered from a crash. */
  readonly unfelt?: boolean;
  /**
   * The answered operations in each slice of time.
   * The planned duration has `SLICES` slices, and an extended run has more.
   */
  readonly timeline: readonly number[];
}

export type Latency = Readonly<Record<"mean" | "p50" | "p99", number>>;

type Used = Pick<Computer, "busyUs" | "helpersUs" | "bytesOut">;

/** `messages` is how many were sent until this answer. Only the simulator knows that. */
type MeasuredAnswer = Readonly<Record<"dueMs" | "atMs" | "operations" | "refused" | "region", number> & { messages?: number }>;

/** Raise this number if the same setting gives other figures than in the last release. */
export const MODEL = 4;

export const SLICES = 100;
/** The warm-up and plots use steps of several slices. Replicas answer in batches, so single slices vary too much. */
export const SLICES_IN_STEP = 5;

/**
 * The load is too high if latency grows by more than this many milliseconds per millisecond of the run, with 95%
 * confidence.
 */
const GROWTH_MAX = 0.05;
/**
 * A cluster keeps up only if it answers this share of the requests.
 * It is below 1, because the last requests are always still open.
 */
const ANSWERED_MIN = 0.8;

const LONGER = "let it last longer, or choose links that carry messages";

function latencyOf(answers: readonly MeasuredAnswer[]): Latency | null {
  const latencies = ascending(answers.map(({ atMs, dueMs }) => atMs - dueMs));
  const at = (share: number) => latencies[Math.ceil(share * latencies.length) - 1] as number;
  return latencies.length === 0 ? null : { mean: meanOf(latencies), p50: at(0.5), p99: at(0.99) };
}

export function figuresOf(observer: Observer, replicas: readonly Used[], messages: number): Figures {
  const { setting, endMs, isFelt, caused, answers } = observer;
  const { durationMs, load, roundTripMs, faults } = setting;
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
  // Only growth in the second half shows an overload. At first, latencies also grow because batches become larger.
  const later = measured.filter(({ atMs }) => atMs >= endMs / 2);
  const growth = slopeAtLeast(later.map(({ atMs, dueMs }) => [dueMs, atMs - dueMs]));
  const wanted = "rate" in load ? load.rate * seconds : 0;
  // Late answers to requests from the warm-up could push the throughput above the offered load.
  // `share` caps it at that load.
  const share = wanted > 0 ? Math.min(1, wanted / measured.length) : 1;
  const answered = sumOf(timeline);
  const most = (of: (replica: Used) => number) => Math.max(...replicas.map(of)) / endMs;
  return {
    model: MODEL,
    warmUpMs,
    operationsPerSecond: (share * sum(measured, ({ operations }) => operations)) / seconds,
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
    ...steadyMessagesOf(answers),
    ...(faults.length > 0 && { caused, missed: faults.length - caused.length, unfelt: !isFelt }),
    ...(observer.faults.watched.length > 0 && { effects: observer.faults.counts((ms) => `the fault at ${ms} ms`, LONGER) }),
    ...(answered > 0 && answers.every(({ operations, refused }) => refused === operations) && { isAllRefused: true }),
    timeline,
  };
}

/**
 * Counts from one answer to another. Otherwise, a short run would charge its few answers for the replicas' first
 * messages, and for the requests that are still open at its end.
 */
function steadyMessagesOf(answers: readonly MeasuredAnswer[]): Pick<Figures, "messagesPerOperation"> {
  // The first requests can share a batch, so the count begins after all of them.
  const firstMs = answers[0]?.atMs ?? 0;
  const start = answers.findLastIndex(({ dueMs }) => dueMs < firstMs);
  const [before, after] = [answers[start]?.messages, answers.at(-1)?.messages];
  const operations = sum(answers.slice(start + 1), (answer) => answer.operations);
  const isEnough = operations >= sum(answers, (answer) => answer.operations) / 2;
  if (before === undefined || after === undefined || !isEnough) return {};
  return { messagesPerOperation: (after - before) / operations };
}

function warmUpSlices(timeline: readonly number[]): number {
  const first = timeline.findIndex((operations) => operations > 0);
  return Math.max(first, warmUpOf(stepsOf(timeline)) * SLICES_IN_STEP);
}

/** Returns the answered operations in each whole step. */
export function stepsOf(timeline: readonly number[]): readonly number[] {
  const steps = range(Math.floor(timeline.length / SLICES_IN_STEP));
  return steps.map((step) => sumOf(timeline.slice(step * SLICES_IN_STEP, (step + 1) * SLICES_IN_STEP)));
}

/** These times are multiples of the view-change timeout. */
const LOOK_EVERY = 1 / 16;
const LONGEST_TURN = 1 / 8;
const LONGEST_TAKEOVER = 5;
const CALM_AT_END = 1 / 2;

type ProcessState = "running" | "paused" | "down";

const PROCESS_CHANGES = {
  kill: { from: ["running", "paused"], to: "down" },
  restart: { from: ["down"], to: "running" },
  pause: { from: ["running"], to: "paused" },
  resume: { from: ["paused"], to: "running" },
} as const;

/**
 * Collects a run's answers and faults. Extends the run until the cluster has recovered from each crash.
 * If the leader crashes, the run lasts until the replicas follow a new leader.
 * If leaders take turns, any crash delays requests at the dead replica's next turn.
 * So the run lasts until that turn is over.
 */
export class Observer {
  readonly answers: MeasuredAnswer[] = [];
  readonly caused: string[] = [];
  /** Each fault has its time. */
  readonly faults = new FaultWatch<number>();
  readonly setting: Setting;
  endMs = 0;
  readonly #takeTurns: boolean;
  /**
   * For each crashed or paused replica, who must still lead before the run can end, in order.
   * With rotating leaders: a running replica (`another`), then the dead one (`itself`), then a running one again.
   */
  readonly #awaited = new Map<number, ("itself" | "another")[]>();
  readonly #processes = new Map<number, ProcessState>();
  #newestMs = Number.NEGATIVE_INFINITY;
  #recoveredMs = Number.NEGATIVE_INFINITY;

  constructor(setting: Setting) {
    const protocol = protocolNamed(setting.protocol);
    const quorums = protocol.quorums(setting.replicas, faultsOf(setting.protocol, setting.replicas));
    this.setting = setting;
    this.#takeTurns = protocol.clientRules(quorums, "ordered").asks === "all" || simTraits(protocol).allPropose;
  }

  get needsStatuses(): boolean {
    return this.#awaited.size > 0;
  }

  get isFelt(): boolean {
    return !this.needsStatuses && this.#newestMs >= this.#recoveredMs;
  }

  /** Real processes warm up before time 0. Requests that were due then don't count. */
  noteAnswer(answer: MeasuredAnswer): void {
    this.#newestMs = Math.max(this.#newestMs, answer.dueMs);
    if (answer.dueMs >= 0) this.answers.push(answer);
  }

  noteFault(fault: Fault, atMs: number, before: Statuses): void {
    if (!this.#changesAnything(fault)) return;
    this.caused.push(`${faultText(fault)} @${Math.round(atMs)}ms`);
    this.faults.note(fault, Math.round(atMs), this.setting.replicas);
    if (fault.kind === "restart" || fault.kind === "resume") for (const id of fault.replicas) this.#awaited.delete(id);
    if (fault.kind !== "kill" && fault.kind !== "pause") return;
    const leader = followedIn(before)?.replica;
    for (const id of fault.replicas) {
      if (this.#takeTurns) this.#awaited.set(id, ["another", "itself", "another"]);
      else if (id === leader) this.#awaited.set(id, ["another"]);
    }
  }

  #changesAnything(fault: Fault): boolean {
    if (fault.kind !== "kill" && fault.kind !== "restart" && fault.kind !== "pause" && fault.kind !== "resume") return true;
    const { from, to } = PROCESS_CHANGES[fault.kind];
    const changed = fault.replicas.filter((id) => from.some((state) => state === (this.#processes.get(id) ?? "running")));
    for (const id of changed) this.#processes.set(id, to);
    return changed.length > 0;
  }

  /**
   * Yields the next time to look at the cluster, until the planned time is over and clients get answers again after
   * each crash.
   */
  *untilFelt(now: () => number): Generator<number> {
    const { durationMs, replicas, viewChangeTimeoutMs: timeoutMs } = this.setting;
    const latestMs = durationMs + timeoutMs * (LONGEST_TAKEOVER + replicas * LONGEST_TURN);
    let endMs = durationMs;
    while (now() < endMs) {
      yield Math.min(endMs, now() + timeoutMs * LOOK_EVERY);
      if (!this.isFelt) endMs = clamp(now() + timeoutMs * CALM_AT_END, durationMs, latestMs);
    }
    const stepMs = (durationMs / SLICES) * SLICES_IN_STEP;
    this.endMs = endMs <= durationMs ? durationMs : Math.ceil(endMs / stepMs) * stepMs;
    yield this.endMs;
  }

  /** Call this only while `needsStatuses` is true. */
  look(statuses: Statuses, nowMs: number): void {
    this.#recoveredMs = nowMs;
    const leader = followedIn(statuses)?.replica;
    if (leader === undefined) return;
    for (const [id, awaited] of this.#awaited) {
      const isNext = awaited[0] === "itself" ? leader === id : statuses[leader] !== null;
      if (isNext) awaited.shift();
      if (awaited.length === 0) this.#awaited.delete(id);
    }
  }
}
