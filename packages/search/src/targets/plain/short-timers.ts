import type { Timer } from "./node-state.ts";
import type { Setting } from "./setting.ts";

/** A timer below this share of `replica.timeout` is too short to detect a failure. */
const SHORT_SHARE = 1 / 2;

/**
 * Whether the timer might stand for work that takes a while, such as a write to the disk. A replica is then between two
 * steps of one task. The adversaries fire the shortest timer first, so a restart would never fall between those steps
 * by chance. They therefore sometimes restart the replica instead.
 */
export function isShort({ plan }: Setting, { ms }: Pick<Timer, "ms">): boolean {
  return ms < SHORT_SHARE * plan.settings.viewChangeTimeoutMs;
}

/**
 * Whether the protocol has work that a restart can interrupt. Many short timers only repeat a message, such as a
 * request for a missing block. To play for a restart within those would take tries from the usual attacks.
 */
export function hasShortWork(setting: Setting): boolean {
  return isShort(setting, { ms: setting.shortestWorkMs });
}
