import { getOrCreate } from "@bft/core";

/** A replica resends its messages at least once in 16 status intervals, so this is enough for two times. */
const FIRINGS_MAX = 40;
/** A protocol can count the ticks of a short timer. So its timers go on for longer, unless that takes so many. */
const TICKS_MAX = 2_000;
/** After so many firings in vain during one wait, a timer no longer starts anew with each piece of news. */
const TIRED_AFTER = 150;

interface Idle {
  /** Since the latest news, and in the whole wait. */
  firings: number;
  inVain: number;
  /** Set while the timer sleeps. */
  wake: (() => void) | null;
}

/** What `IdleTimers` must know about a timer that is due. */
export interface DueTimer {
  readonly key: string;
  /** True for a timer of the protocol, unless the cluster has been quiet for long. */
  readonly mightCount: boolean;
  /** Whether another timer of the protocol will fire, so that the cluster doesn't need this one to go on. */
  hasStandIn(): boolean;
}

/**
 * Timeouts can grow to hours, in which other timers only resend the same messages. A timer that has often fired without
 * causing anything new is put to sleep until something new happens. So a run skips the time in which nothing does.
 */
export class IdleTimers {
  readonly #timers = new Map<string, Idle>();
  readonly #later: (wake: () => void) => void;
  #haveFired: Idle[] = [];

  /** @param later runs a task after the current one */
  constructor(later: (wake: () => void) => void) {
    this.#later = later;
  }

  onDue({ key, mightCount, hasStandIn }: DueTimer, fire: () => void): void {
    const idle = getOrCreate(this.#timers, key, (): Idle => ({ firings: 0, inVain: 0, wake: null }));
    const isTired = idle.inVain >= TIRED_AFTER && !mightCount && hasStandIn();
    const isIdle = idle.firings >= (mightCount ? TICKS_MAX : FIRINGS_MAX);
    if (isIdle || (isTired && idle.firings > 0)) {
      idle.wake = fire;
      return;
    }
    if (idle.firings === 0) this.#haveFired.push(idle);
    else idle.inVain += 1;
    idle.firings += 1;
    idle.wake = null;
    fire();
  }

  isAsleep(key: string): boolean {
    return this.#timers.get(key)?.wake != null;
  }

  /** Whether the timer has had all its chances since the latest news. */
  isSpent(key: string): boolean {
    return this.isAsleep(key) && (this.#timers.get(key)?.firings ?? 0) >= FIRINGS_MAX;
  }

  /** Call this when something new has happened. @param wakesTired false if tired timers can sleep on */
  onNews(wakesTired: boolean): void {
    const stillAsleep: Idle[] = [];
    for (const idle of this.#haveFired) {
      idle.firings = 0;
      if (idle.wake !== null && !wakesTired && idle.inVain >= TIRED_AFTER) stillAsleep.push(idle);
      else this.#wake(idle);
    }
    this.#haveFired = stillAsleep;
  }

  /** Call this if no timer of the protocol is awake. */
  wakeTired(): void {
    for (const idle of this.#timers.values()) if (idle.firings < FIRINGS_MAX) this.#wake(idle);
  }

  /** Call this when a wait has ended. */
  reset(): void {
    this.onNews(true);
    this.#timers.clear();
  }

  #wake(idle: Idle): void {
    if (idle.wake !== null) this.#later(idle.wake);
    idle.wake = null;
  }
}
