import { firstWith, itemAtStake, stakeOf } from "@bft/core";

/** A clock that is this close to a time agrees with it. Smaller differences can come from the network. */
export const CLOSE_MS = 1_000;
/** Clocks agree on a correction if they differ from each other by at most this share of it. */
const SPREAD_MAX = 0.1;

/**
 * Returns the time that a replica should have: its `timeMs`, unless `needed` clocks agree that this is wrong.
 * With n - f as `needed`, neither liars nor a few wrong clocks can move the time, and liars can't hold it back.
 * @param stakes the stake behind each clock
 */
export function timeByClocks(timeMs: number, clocksMs: readonly number[], needed: number, stakes?: readonly number[]): number {
  const owners = { stakes };
  for (const direction of [1, -1]) {
    const leadOf = (clock: number | undefined) => direction * ((clocksMs[clock ?? 0] as number) - timeMs);
    const ahead = [...clocksMs.keys()].filter((clock) => leadOf(clock) > CLOSE_MS).sort((a, b) => leadOf(a) - leadOf(b));
    for (const [index, first] of ahead.entries()) {
      const group = firstWith(owners, ahead.slice(index), needed);
      const spreadMs = leadOf(group.at(-1)) - leadOf(first);
      // The group has a majority of correct clocks, so no liar decides its median.
      if (stakeOf(owners, group) >= needed && spreadMs <= SPREAD_MAX * leadOf(first))
        return timeMs + direction * leadOf(itemAtStake(owners, group, Math.floor(needed / 2), Number));
    }
  }
  return timeMs;
}

/** The clocks of a computer, in milliseconds. */
export interface Clocks {
  /** Since 1970. People and NTP can set it. */
  wallMs(): number;
  /** Nobody can set this one, but it might stand still while the computer sleeps. */
  steadyMs(): number;
}

/** The uptime can have whole seconds, so a smaller lead over the steady clock proves no sleep. */
const SLEEP_MS_MIN = 2_000;

/**
 * Returns a clock that is as fine as `steadyMs`, and also counts the time in which the host has slept.
 * On Linux, only the uptime does that.
 */
export function countingSleep(steadyMs: () => number, uptimeMs: () => number): () => number {
  // The clocks are read in such an order that a stall between two readings never looks like a sleep.
  const beganMs = steadyMs();
  const leadMs = uptimeMs() - beganMs;
  let sleptMs = 0;
  return () => {
    const upMs = uptimeMs();
    const nowMs = steadyMs();
    const missedMs = upMs - leadMs - nowMs;
    if (missedMs - sleptMs > SLEEP_MS_MIN) sleptMs = missedMs;
    return nowMs + sleptMs;
  };
}

/** The steady clocks of some virtual hosts run about a tenth too fast. */
const DRIFT_SHARE_MAX = 0.15;
/** NTP then sets the wall clock back by a few seconds at a time. */
const DRIFT_STEP_MS_MAX = 10_000;

/** A replica's time. It begins with the wall clock, but then only `correct` can make it jump. */
export class TimeOfDay {
  readonly #clocks: Clocks;
  /** The wall clock's time at which the steady clock showed 0, as it was when this process started. */
  readonly #originMs: number;
  #correctionMs = 0;
  /** How far the steady clock has gained on the wall clock, without the steps by which somebody has set that. */
  #driftMs = 0;
  /** The greatest step back that still counts as drift. It grows with time, and each such step uses some of it. */
  #allowanceMs = 0;
  #last: Readonly<{ steadyMs: number; originMs: number }>;

  constructor(clocks: Clocks) {
    this.#clocks = clocks;
    const steadyMs = clocks.steadyMs();
    this.#originMs = clocks.wallMs() - steadyMs;
    this.#last = { steadyMs, originMs: this.#originMs };
  }

  /** Milliseconds since 1970. */
  now(): number {
    return this.#originMs + this.#clocks.steadyMs() + this.#correctionMs;
  }

  correct(byMs: number): void {
    this.#correctionMs += byMs;
  }

  /**
   * How far the wall clock is ahead of `now`. A clock that was set back counts as if it had gone on: if the time
   * followed it, then setting it right again would end locks early. But a wall clock that loses a little all the time
   * shows that the steady clock is fast, which would end locks early too. Call this every few seconds.
   */
  clockLeadMs(): number {
    const steadyMs = this.#clocks.steadyMs();
    const originMs = this.#clocks.wallMs() - steadyMs;
    this.#noteDrift(steadyMs - this.#last.steadyMs, this.#last.originMs - originMs);
    this.#last = { steadyMs, originMs };
    return Math.max(-this.#driftMs, originMs - this.#originMs) - this.#correctionMs;
  }

  /** Small steps forward count too, or the jitter of the readings would add up. */
  #noteDrift(elapsedMs: number, lostMs: number): void {
    this.#allowanceMs = Math.min(DRIFT_STEP_MS_MAX, this.#allowanceMs + DRIFT_SHARE_MAX * elapsedMs);
    if (lostMs > this.#allowanceMs || lostMs < -DRIFT_STEP_MS_MAX) return;
    this.#allowanceMs -= lostMs;
    this.#driftMs = Math.max(0, this.#driftMs + lostMs);
  }
}

/** After a sleep, the replicas need this long to correct their time, and a gateway to learn it. */
const WAKING_MS = 2_500;

/** The returned function says whether the computer has just woken up. Call it at least once a second. */
export function watchForSleep({ wallMs, steadyMs }: Clocks): () => boolean {
  let originMs = wallMs() - steadyMs();
  let awakeAtMs = Number.NEGATIVE_INFINITY;
  return () => {
    const before = originMs;
    originMs = wallMs() - steadyMs();
    if (originMs - before > CLOSE_MS) awakeAtMs = steadyMs() + WAKING_MS;
    return steadyMs() < awakeAtMs;
  };
}
