import { ascending, getOrCreate, range, type TraceEvent } from "@bft/core";
import type { Classic, ClassicSize } from "@bft/core/classics";
import { InstanceRecord, type Participant } from "./record.ts";
import { correctIn, isAtRest, type ObservedRun, passagesOf, runOf } from "./run.ts";
import { type InstanceVerdict, verdictOn } from "./verdict.ts";

/** An instance of a classic, and the verdict on it. */
export interface InstanceRun extends ObservedRun {
  readonly verdict: InstanceVerdict;
  /** True if waiting is no use: the correct replicas are at rest, or the instance is overdue. */
  readonly isSettled: boolean;
  /** The time of its latest event. */
  readonly lastAt: number;
}

/** Gathers and judges the instances of a classic in a trace, whether it is simulated or real. */
export class Instances {
  /** The time up to which the trace has been read. */
  now = Number.NEGATIVE_INFINITY;
  /** Verdicts that were given before, by instance. Only a violation replaces one. */
  readonly earlier = new Map<number, InstanceVerdict>();
  readonly #classic: Classic;
  readonly #size: ClassicSize;
  readonly #overdueMs: number;
  readonly #records = new Map<number, InstanceRecord>();
  /** When each replica was last down. Infinity if it still is. */
  readonly #downUntil = new Map<number, number>();
  #since = Number.NEGATIVE_INFINITY;

  /** @param overdueMs if nothing happens in an instance for longer, what it waits for counts as lost */
  constructor(classic: Classic, size: ClassicSize, overdueMs: number) {
    this.#classic = classic;
    this.#size = size;
    this.#overdueMs = overdueMs;
  }

  observe(event: TraceEvent): void {
    if (event.kind === "instance-began")
      getOrCreate(this.#records, event.instance, () => new InstanceRecord(event.instance, event.at));
    if ("instance" in event) this.#records.get(event.instance)?.add(event);
    if (event.kind === "behaves") for (const each of this.#partsOf(event.replica)) each.isLying = event.behaviour !== null;
    if (event.kind !== "crashed" && event.kind !== "started") return;
    this.#downUntil.set(event.replica, event.kind === "crashed" ? Number.POSITIVE_INFINITY : event.at);
    for (const each of this.#partsOf(event.replica)) each.leftAt ??= event.at;
  }

  #partsOf(replica: number): readonly Participant[] {
    return [...this.#records.values()].flatMap(({ participants }) => participants.get(replica) ?? []);
  }

  numbers(): readonly number[] {
    return ascending([...this.#records.values()].flatMap(({ number, beganAt }) => (beganAt >= this.#since ? number : [])));
  }

  /** Leaves out the instances that began before this time, because a trace might lack a part of them. */
  omitBefore(at: number): void {
    this.#since = Math.max(this.#since, at);
  }

  /** Forgets all but the latest `count` instances. */
  keepLatest(count: number): void {
    for (const number of ascending(this.#records.keys()).slice(0, -count)) this.#records.delete(number);
  }

  run(instance: number): InstanceRun | null {
    const record = this.#records.get(instance);
    if (record === undefined || record.beganAt < this.#since) return null;
    const { beganAt, lastAt } = record;
    const crashed = range(this.#size.replicas).filter((id) => (this.#downUntil.get(id) ?? beganAt) > beganAt);
    const run = runOf(this.#classic, this.#size, record, crashed);
    const correct = correctIn(run);
    const isOverdue = this.now - lastAt > this.#overdueMs;
    const verdict = verdictOn(run, record, isOverdue);
    return {
      ...run,
      missed: isOverdue ? [...run.missed, ...passagesOf(record.awaited(correct))] : run.missed,
      verdict: verdict.kind === "violated" ? verdict : (this.earlier.get(instance) ?? verdict),
      isSettled: isOverdue || isAtRest(record, run.timing, correct),
      lastAt,
    };
  }
}
