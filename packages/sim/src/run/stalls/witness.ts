import { plural, truthy, viewName } from "@bft/core";
import type { Witness } from "@bft/observe";
import { timeText } from "../../base/time-text.ts";
import type { Limits } from "./limits.ts";
import { loopIn } from "./loop.ts";
import type { FruitlessView, Wait } from "./wait.ts";

// Recognises a stall. No finite run can prove that a cluster will never answer, so each witness assumes something:
//
// - A standstill: there is no progress, the messages that were on their way have arrived, and every timer is spent. A
//   timer is spent if it is held although the cluster waits for no other one (after `wait.ticksMax` ticks, or 40
//   resends), if messages have restarted it `limits.restarts` times, or if it is due after the horizon. This assumes
//   that a protocol counts no further than that. As a check, the rules are run once with their remembered counters far
//   ahead, which catches a count that `advance` compares with a threshold.
// - Fruitless views: `limits.views` views have failed, and the run is not changing (wait.ts). This assumes that a
//   protocol doesn't wait for more failed views than that before it tries something else. If the run can't play so many
//   views, two turns of the leaders must do.
// - A request that is passed over: the replicas have executed later ones for `limits.quietMs`, and no timer has helped.
//   This assumes that no queue of requests is that long.
//
// A loop in the replicas' memory (loop.ts) only explains a witness. It is not sufficient, because replicas also repeat
// themselves while their timeouts grow. It is not necessary, because a harmless counter keeps memory from repeating.

/** If the later views had no correct leader, or short or growing timeouts, a run needs this many `limits.views`. */
const DOUBT_FACTOR = 3;
/** If a run can't play all its views, so many turns of the leaders are a witness. */
export const TURNS_MIN = 2;
/** A cluster that passes a request over must do so in at least so many batches. */
const PASSED_OVER_MIN = 100;
/** This lets a dozen timeouts pass in half of that time. */
const OVERDUE_SHARE = 1 / 24;

/** A witness, and the same in full sentences. */
export type Stall = Readonly<{ witness: Witness; what: string; fruitlessViews: number }>;

/** A protocol's words for a view and a sequence number. */
export type Words = Readonly<{ view: string; seq: string }>;

export const ONLY_REPEATS = "The replicas only repeat what they have done before, although their memory shows no loop.";

/** Whether the views are a witness. Shrinking (`isHasty`) varies a known stall, and doesn't wait for changes. */
export function hasFailedAllViews(wait: Wait, limits: Limits): boolean {
  if (wait.count < wait.viewsNeeded) return false;
  if (limits.isHasty) return true;
  if (wait.whyChanging !== null) return false;
  const later = laterHalfOf(wait);
  const hasCorrectLeader = later.some(({ hasFaultyLeader }) => !hasFaultyLeader);
  const hasShortTimeout = later.some(({ timeouts }) => timeouts.some((ms) => ms < limits.sufficientMs));
  const areGrowing = longestTimeoutIn(later) > longestTimeoutIn(wait.views.slice(0, -later.length));
  const isInDoubt = !hasCorrectLeader || hasShortTimeout || areGrowing;
  return !isInDoubt || wait.count >= DOUBT_FACTOR * limits.views;
}

/** The same for a run whose views are too expensive to play them all, because their timeouts are counted in ticks. */
export function hasFailedEnoughViews(wait: Wait, limits: Limits): boolean {
  if (wait.count < TURNS_MIN * limits.replicas || wait.emptyBatches > 0 || wait.whyChanging !== null) return false;
  const leaders = new Set(laterHalfOf(wait).flatMap((view) => (view.hasFaultyLeader ? [] : (view.moment?.leader ?? view))));
  return shortTimeoutIn(wait, limits) === null && 2 * leaders.size > limits.replicas;
}

function laterHalfOf({ views }: Wait): readonly FruitlessView[] {
  return views.slice(views.length >> 1);
}

function longestTimeoutIn(views: readonly FruitlessView[]): number {
  return views.reduce((ms, { timeouts }) => Math.max(ms, ...timeouts), 0);
}

/** The longest of the latest timeouts, if even that one is too short for the links. */
function shortTimeoutIn(wait: Wait, { sufficientMs }: Limits): number | null {
  const longestMs = longestTimeoutIn(laterHalfOf(wait));
  return longestMs > 0 && longestMs < sufficientMs ? longestMs : null;
}

export function shortTimeoutText(timeoutMs: number, delayMs: number): string {
  return `The timeouts stay at ${timeText(timeoutMs)}, and a message takes up to ${timeText(delayMs)}.`;
}

export function fruitlessViews(wait: Wait, words: Words, limits: Limits): Stall {
  const { count, emptyBatches } = wait;
  const shortTimeoutMs = shortTimeoutIn(wait, limits);
  const short = shortTimeoutMs !== null && { shortTimeoutMs };
  const times = shortTimeoutMs !== null && shortTimeoutText(shortTimeoutMs, limits.delayMs);
  if (emptyBatches > 0) {
    const what = truthy([`the replicas decide ${emptyBatches} batches without a new request.`, times]).join(" ");
    return { witness: { kind: "none", isDeciding: true, ...short }, what, fruitlessViews: count };
  }
  const moments = wait.views.flatMap(({ moment }) => moment ?? []);
  // A timer that was fired early can have changed the order of messages.
  const loop = loopIn(moments, words.seq) ?? loopIn(moments.slice(0, moments.length >> 1), words.seq);
  const none = `no decision in ${count} ${plural(words.view)}, although the faults have ended.`;
  if (loop === null)
    return { witness: { kind: "none", ...short }, what: truthy([none, times, ONLY_REPEATS]).join(" "), fruitlessViews: count };
  const [first, again] = [loop.from, loop.from + loop.views].map(viewName);
  const same = `In ${words.view} ${again}, the replicas remember the same as in ${words.view} ${first}, apart from the numbers of the latest ${plural(words.view)}, and so on for ${loop.turns} turns.`;
  return { witness: { ...loop, ...short }, what: truthy([`livelock: ${none}`, same, times]).join(" "), fruitlessViews: count };
}

/** The timers of the protocol when all are spent. */
export interface SpentTimers {
  /** Whether messages keep restarting one. */
  readonly isPutOff: boolean;
  /** One that would fire only after the horizon. */
  readonly endless: Readonly<{ replica: number; name: string }> | undefined;
}

export function standstill(wait: Wait, { isPutOff, endless }: SpentTimers, words: Words, limits: Limits): Stall {
  // Timeouts that double for ever reach the horizon after about 30 views.
  if (endless !== undefined && wait.count >= TURNS_MIN * limits.replicas) return fruitlessViews(wait, words, limits);
  if (!isPutOff) {
    const timer = endless && `The timer ${endless.name} of replica ${endless.replica} would take more than a century.`;
    const what = truthy(["dead end: all messages arrive and the timers fire, but no replica advances.", timer]).join(" ");
    return { witness: { kind: "dead-end" }, what, fruitlessViews: wait.count };
  }
  const loop = loopIn(wait.standstill.restarts, words.seq);
  const none = `no decision and no new ${words.view}, although the faults have ended.`;
  const restarts = "Messages restart a timer again and again";
  if (loop === null) return { witness: { kind: "none" }, what: `${none} ${restarts}.`, fruitlessViews: wait.count };
  const what = `livelock: ${none} ${restarts}, and each time the replicas remember the same.`;
  return { witness: loop, what, fruitlessViews: wait.count };
}

/** Adds up the time in which the replicas execute only requests that were submitted after the faults. */
export class PassedOver {
  readonly #quietMs: number;
  #ms = 0;

  constructor({ quietMs }: Limits) {
    this.#quietMs = quietMs;
  }

  /** In the later half of that time, a timer that has run for so long is fired early. Null before then. */
  get overdueMs(): number | null {
    return 2 * this.#ms < this.#quietMs ? null : OVERDUE_SHARE * this.#quietMs;
  }

  /** Call this for each batch of such requests. @param gapMs the time since the previous batch */
  onBatch(gapMs: number): Stall | null {
    this.#ms += Math.min(gapMs, this.#quietMs / PASSED_OVER_MIN);
    if (this.#ms < this.#quietMs) return null;
    const what = `the replicas have executed later requests for ${timeText(this.#quietMs)}, but have not finished.`;
    return { witness: { kind: "none", isDeciding: true }, what, fruitlessViews: 0 };
  }
}
