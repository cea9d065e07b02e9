import { getOrCreate } from "@bft/core";
import { timeText } from "../../base/time-text.ts";
import type { Limits } from "./limits.ts";
import type { Moment } from "./loop.ts";

// What the judge knows about the correct replicas since the faults ended, or since one of them last executed a request.
// This file defines the two terms on which all verdicts rest.
//
// *Progress* is a new view, an execution, or the first time in its view that a replica sends a kind of message or
// fires a timer. The content of a message doesn't count, so a numbered heartbeat is progress only once in each view.
// The time since the latest progress is the *standstill*.
//
// A *sign of change* is a reason to expect that later views will go differently from the earlier ones:
//
// - A replica leads that has not led before.
// - A replica sends a kind of message that it has not sent before.
// - A replica that is many views behind has come closer than before.
// - A timeout is too short for the links, but longer than before.
// - A timeout is too short for a replica that enters its views late, but comes closer than before.
//
// The run is *changing* until it has twice as many views as at its latest sign. For short timeouts, that is three times
// as many, because they can grow in rare steps.
//
// Timeouts that grow although they suffice are no sign, because they might grow for ever, and add only idle time.

/** Empty batches can follow each other quickly, while the waiting request is still on its way. */
const EMPTY_FACTOR = 5;
const SIGN_LASTS = { usually: 2, shortTimeout: 3 };
/** A message to all replicas costs the simulator about ten times as much as a silent firing. */
const SENDING_TICKS = 10;
/** A timeout can be this many times as long as the longest one before. */
const TICKS_GROWTH = 4;
/** So many of the latest restarts are enough to show a loop. */
const RESTARTS_KEPT = 64;

/** A view that has begun during the wait. */
export interface FruitlessView {
  readonly at: number;
  /** Null if the wait had only just begun, or has had an empty batch. */
  readonly moment: Moment | null;
  readonly hasFaultyLeader: boolean;
  /** How long a replica has waited, for each timer that has made it act in this view. */
  readonly timeouts: number[];
}

/** A timer has made a replica act after `ms`. If the replica counts ticks, that is the time of all of them. */
export type Timeout = Readonly<{ timer: string; ms: number; ticks: number }>;

/** What one timer of one process has done during the standstill. */
export interface Repeats {
  firings: number;
  /** The same, but a firing that sends counts ten times for each kind of message. */
  ticks: number;
  /** By messages. */
  restarts: number;
  /** When a message of a correct replica last restarted it, if nothing else has started it since. */
  fedAt: number | null;
  /** What the replicas have remembered when it could first have been held, and "idle" if it counts nothing since. */
  probe?: Moment["memories"] | "idle";
}

/** The time since the latest progress. */
export class Standstill {
  readonly since: number;
  /** The latest moments at which a message has restarted a timer. */
  readonly restarts: Moment[] = [];
  /** The steps of the correct replicas. */
  steps = 0;
  /** What the replicas have remembered early on, to compare their counters with. */
  memories: Moment["memories"] | null = null;
  /** When the messages arrive that were on their way at the judge's first look. */
  lastArrival: number | null = null;
  /** Whether a replica has been seen to count ticks or heartbeats, and would act after more of them. */
  isCounting = false;
  readonly #timers = new Map<string, Repeats>();

  constructor(since: number) {
    this.since = since;
  }

  of(process: number, timer: string): Repeats {
    return getOrCreate(this.#timers, `${process} ${timer}`, () => ({ firings: 0, ticks: 0, restarts: 0, fedAt: null }));
  }

  onFired(process: number, timer: string, kindsSent: number): void {
    const repeats = this.of(process, timer);
    repeats.firings += 1;
    repeats.ticks += Math.max(1, SENDING_TICKS * kindsSent);
  }

  onRestarted(moment: Moment): void {
    this.restarts.push(moment);
    if (this.restarts.length > RESTARTS_KEPT) this.restarts.shift();
  }

  /** Whether `time` is in the later half of the standstill, which has lasted until `end`. */
  isLate(time: number, end: number): boolean {
    return 2 * (time - this.since) > end - this.since;
  }
}

/** What one replica has done since its latest execution. */
export class Activity {
  readonly views = new Set<number>();
  /** The kinds of messages that it has sent in its view. */
  readonly kinds = new Set<string>();
  /** How often each timer has fired since the replica last entered a view or sent a new kind. */
  readonly firings = new Map<string, number>();
  /** The timers that have fired in its view. */
  readonly timers = new Set<string>();
  /** How long after the first replica it has entered its view. */
  lagMs = 0;
}

export class Wait {
  readonly beganAt: number;
  readonly views: FruitlessView[] = [];
  /** The decided batches, none of which had a request. Each counts as a view. */
  emptyBatches = 0;
  /** The steps of the correct replicas. */
  steps = 0;
  standstill: Standstill;
  /** The sign of change that lasts longest, which is until `count` reaches `until`. `text` describes the sign. */
  #sign: Readonly<{ until: number; text: () => string }> | null = null;
  readonly #limits: Limits;
  readonly #activities = new Map<number, Activity>();
  /** When each view since the latest batch was first entered. */
  readonly #enteredAt = new Map<number, number>();
  /** The best value so far of everything that can be a sign. */
  readonly #records = new Map<string, number>();
  #mostTicks = 0;

  constructor(now: number, limits: Limits) {
    this.beganAt = now;
    this.standstill = new Standstill(now);
    this.#limits = limits;
  }

  /** The views that have ended. */
  get count(): number {
    return Math.max(0, this.views.length - 1);
  }

  /** The least `count` of a stall. */
  get viewsNeeded(): number {
    return (this.emptyBatches > 0 ? EMPTY_FACTOR : 1) * this.#limits.views;
  }

  /** A clause on why later views might go differently. Null unless the run is changing. */
  get whyChanging(): string | null {
    return this.#sign !== null && this.count < this.#sign.until ? this.#sign.text() : null;
  }

  /** The ticks after which a timer is spent. After one timeout of many ticks, the next one can be longer still. */
  get ticksMax(): number {
    return Math.max(this.#limits.ticks, TICKS_GROWTH * this.#mostTicks);
  }

  activityOf(replica: number): Activity {
    return getOrCreate(this.#activities, replica, () => new Activity());
  }

  /** Whether no replica has been in this view yet. */
  isNewView(view: number): boolean {
    return !this.#enteredAt.has(view);
  }

  onEntered(replica: number, view: number, now: number): void {
    const activity = this.activityOf(replica);
    activity.views.add(view);
    activity.lagMs = now - getOrCreate(this.#enteredAt, view, () => now);
    for (const each of [activity.kinds, activity.timers, activity.firings]) each.clear();
  }

  /** Some protocols count their views anew after each batch. */
  onEmptyBatch(replica: number, isFirst: boolean): void {
    this.#activities.delete(replica);
    if (!isFirst) return;
    this.emptyBatches += 1;
    this.#enteredAt.clear();
  }

  /** Returns whether that is progress. */
  onSent(replica: number, kind: string): boolean {
    const { kinds, firings } = this.activityOf(replica);
    if (kinds.has(kind)) return false;
    kinds.add(kind);
    firings.clear();
    this.#noteRecord(`${replica} sends ${kind}`, 0, () => `replica ${replica} has only just begun to send ${kind}`);
    return true;
  }

  /** Returns whether that is progress. */
  onFiring(replica: number, timer: string): boolean {
    const { timers, firings } = this.activityOf(replica);
    firings.set(timer, (firings.get(timer) ?? 0) + 1);
    if (timers.has(timer)) return false;
    timers.add(timer);
    return true;
  }

  onLeader(leader: number): void {
    this.#noteRecord(`${leader} leads`, 0, () => `replica ${leader} has only just had its first turn as the leader`);
  }

  /** @param views how far the last replica is behind the first one */
  onGap(views: number): void {
    if (views > this.#limits.replicas)
      this.#noteRecord("gap", -views, () => `a replica that is ${views} views behind is catching up`);
  }

  onTimeout({ timer, ms, ticks }: Timeout): void {
    const { sufficientMs, delayMs } = this.#limits;
    this.#mostTicks = Math.max(this.#mostTicks, ticks);
    this.views.at(-1)?.timeouts.push(ms);
    if (ms < sufficientMs) {
      const text = () => `the timeouts have grown to only ${timeText(ms)}, and a message takes up to ${timeText(delayMs)}`;
      this.#noteRecord(`timeout ${timer}`, ms, text, SIGN_LASTS.shortTimeout);
    }
    // Rounding down keeps the random delays of messages from looking like change.
    const lagMs = Math.max(...[...this.#activities.values()].map((each) => each.lagMs));
    const roundedLagMs = lagMs - (lagMs % sufficientMs);
    const roomMs = ms - roundedLagMs;
    if (roundedLagMs > 0 && roomMs < sufficientMs)
      this.#noteRecord(`room ${timer}`, roomMs, () => `a replica that is ${timeText(lagMs)} behind is still catching up`);
  }

  #noteRecord(name: string, value: number, text: () => string, lasts = SIGN_LASTS.usually): void {
    if (value <= (this.#records.get(name) ?? Number.NEGATIVE_INFINITY)) return;
    this.#records.set(name, value);
    const until = lasts * this.count;
    if (until >= (this.#sign?.until ?? 0)) this.#sign = { until, text };
  }
}
