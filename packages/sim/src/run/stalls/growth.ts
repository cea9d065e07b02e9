import type { Limits } from "./limits.js";
import type { FruitlessView } from "./wait.js";

// Timeouts that grow until they suffice are no stall.

/** If the later half of the views has taken this much longer than the earlier half, the timeouts still grow. */
const GROWTH = 1.25;
/** A view needs a few messages in a row. A timeout below so many delays is short. */
const DELAYS_PER_VIEW = 8;
/** Short timeouts get this many times as many views: to show that they grow at all, and while they do. */
const FACTORS = { short: 3, growing: 100 };

/** @param times at which the latest views have begun */
export function takeLonger(times: readonly number[]): boolean {
  const [first = 0, middle = 0, last = 0] = [times[0], times[times.length >> 1], times.at(-1)];
  return last - middle > GROWTH * (middle - first);
}

export type ShortTimeouts = Readonly<{ ms: number; areGrowing: boolean }>;

/** Null unless the latest timeouts are short. They grow if they were still shorter after a third of the views. */
export function shortTimeoutsIn(views: readonly FruitlessView[], limits: Limits): ShortTimeouts | null {
  const longestBefore = (end: number) =>
    Math.max(0, ...views.slice(Math.max(0, end - (limits.views >> 1)), end).map(({ timeoutMs }) => timeoutMs));
  const ms = longestBefore(views.length);
  if (ms === 0 || ms >= DELAYS_PER_VIEW * limits.delayMs) return null;
  return { ms, areGrowing: ms > longestBefore(Math.ceil(views.length / 3)) };
}

/** Whether a longer timeout might still help. @param most the views that a run usually gets */
export function mightOutgrow(views: readonly FruitlessView[], most: number, limits: Limits): boolean {
  if (takeLonger(views.slice(-most).map(({ at }) => at))) return true;
  const short = shortTimeoutsIn(views, limits);
  return short !== null && views.length <= (short.areGrowing ? FACTORS.growing : FACTORS.short) * limits.views;
}
