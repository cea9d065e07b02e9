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

/** Whether any replica has started a short timer so far, and so has work that a restart can interrupt. */
export function hasShortTimers(setting: Setting): boolean {
  return isShort(setting, { ms: setting.shortestTimerMs });
}
