import { truthy, viewName } from "@bft/core";
import type { Witness } from "@bft/observe";
import { timeText } from "../../base/time-text.js";
import { shortTimeoutsIn } from "./growth.js";
import type { Limits } from "./limits.js";
import { loopIn } from "./repetition.js";
import type { Wait } from "./wait.js";

/** Why a run without a deadline has failed, in full sentences. */
export type Ruling = Readonly<{ witness: Witness; what: string; fruitlessViews: number }>;

/** A protocol's words for a view and a sequence number. */
type Words = Readonly<{ view: string; seq: string }>;

const NO_WITNESS = "There is no witness that this goes on for ever.";

/** @param endless a timer that would fire only after the horizon */
export function deadEnd(wait: Wait, endless: Readonly<{ replica: number; name: string }> | undefined): Ruling {
  const timer = endless && `The timer ${endless.name} of replica ${endless.replica} would take more than a century.`;
  const what = truthy(["dead end: all messages arrive and the timers fire, but no replica advances.", timer]).join(" ");
  return { witness: { kind: "dead-end" }, what, fruitlessViews: wait.count };
}

export function fruitlessViews({ views, count, emptyBatches }: Wait, words: Words, limits: Limits): Ruling {
  const situations = views.flatMap(({ situation }) => situation ?? []);
  // In the later half, the judge fires timers early, and that can change the order of messages.
  const earlier = situations.slice(0, situations.length >> 1);
  const timeouts = shortTimeoutsIn(views, limits);
  const loop = emptyBatches > 0 || timeouts?.areGrowing ? null : (loopIn(situations, words.seq) ?? loopIn(earlier, words.seq));
  const short = timeouts !== null && !timeouts.areGrowing && { shortTimeoutMs: timeouts.ms };
  const times = timeouts && shortTimeoutText(timeouts.ms, limits.delayMs, timeouts.areGrowing);
  const none =
    emptyBatches > 0
      ? `the replicas decide ${emptyBatches} batches without a new request.`
      : `no decision in ${count} ${words.view}s, although the faults have ended.`;
  if (loop === null) {
    const witness: Witness = { kind: "none", ...(emptyBatches > 0 && { isDeciding: true }), ...short };
    return { witness, what: truthy([none, times, NO_WITNESS]).join(" "), fruitlessViews: count };
  }
  const [first, again] = [loop.from, loop.from + loop.views].map(viewName);
  const same = `In ${words.view} ${again}, the replicas remember the same as in ${words.view} ${first}, apart from the numbers of the latest ${words.view}s, and so on for ${loop.turns} turns.`;
  return { witness: { ...loop, ...short }, what: truthy([`livelock: ${none}`, same, times]).join(" "), fruitlessViews: count };
}

export function shortTimeoutText(timeoutMs: number, delayMs: number, areGrowing = false): string {
  return `The timeouts ${areGrowing ? "have grown to only" : "stay at"} ${timeText(timeoutMs)}, and a message takes up to ${timeText(delayMs)}.`;
}

export function endlessView({ standstill, count }: Wait, words: Words, { timeouts }: Limits): Ruling {
  const loop = loopIn(standstill.restarts, words.seq);
  const none = `no decision and no new ${words.view} in the time of ${timeouts} timeouts, although the faults have ended.`;
  if (loop === null) return { witness: { kind: "none" }, what: `${none} ${NO_WITNESS}`, fruitlessViews: count };
  const same = "Messages restart a timer again and again, and each time the replicas remember the same.";
  return { witness: loop, what: `livelock: ${none} ${same}`, fruitlessViews: count };
}

export function passedOver({ quietMs }: Limits): Ruling {
  const what = `the replicas have executed later requests for ${timeText(quietMs)}, but have not finished. ${NO_WITNESS}`;
  return { witness: { kind: "none", isDeciding: true }, what, fruitlessViews: 0 };
}
