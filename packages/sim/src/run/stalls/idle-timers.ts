import { getOrCreate } from "@bft/core";

/**
 * How often a timer fires without news before it sleeps. A replica resends its messages at least once in 16 status
 * intervals: once is enough while another timer will fire, and twice before a dead end.
 */
const FIRINGS_MAX = { beforeAnother: 18, atLast: 40 };
/** A protocol might count the firings of a timer. They are cheap if it sends nothing. */
const TICKS_MAX = { beforeAnother: 2_000, sending: 400 };
/** After so many firings in vain during one wait, a timer no longer wakes with each piece of news. */
const TIRED_AFTER = 72;

interface Idle {
  /** Since the latest news. */
  firings: number;
  /** The firings of the whole wait that have only resent something. */
  inVain: number;
  hasSent: boolean;
  /** Set while the timer sleeps. */
  wake: (() => void) | null;
}

/** What `IdleTimers` must know about a timer that is due. */
export interface DueTimer {
  readonly key: string;
  /** How many of its firings the protocol might count. Zero for a timer of the runtime or a client. */
  readonly ticks: number;
  /** Whether a longer timer of the protocol will fire, so that the cluster doesn't need this one to go on. */
  hasStandIn(): boolean;
  /** Returns whether the process has sent anything. */
  fire(): boolean;
}

/**
 * Timeouts can grow to hours, in which other timers only resend the same messages. A timer that has often fired without
 * causing anything new is put to sleep until something new happens. So a run skips the time in which nothing does.
 */
export class IdleTimers {
  readonly #timers = new Map<string, Idle>();
  readonly #later: (wake: () => void) => void;
  /** Those that have fired or fallen asleep since the latest news. */
  readonly #touched = new Set<Idle>();

  /** @param later runs a task after the current one */
  constructor(later: (wake: () => void) => void) {
    this.#later = later;
  }

  onDue(timer: DueTimer): void {
    const idle = getOrCreate(this.#timers, timer.key, (): Idle => ({ firings: 0, inVain: 0, hasSent: false, wake: null }));
    this.#touched.add(idle);
    if (hasHadEnough(idle, timer)) idle.wake = () => this.#fire(idle, timer);
    else this.#fire(idle, timer);
  }

  #fire(idle: Idle, timer: DueTimer): void {
    const isRepeated = idle.firings > 0;
    this.#touched.add(idle);
    idle.firings += 1;
    idle.wake = null;
    idle.hasSent = timer.fire();
    if (isRepeated && (idle.hasSent || timer.ticks === 0)) idle.inVain += 1;
  }

  /** Whether the timer fires again and again, and sends nothing. */
  isTicking(key: string): boolean {
    const { firings = 0, hasSent = false } = this.#timers.get(key) ?? {};
    return firings > FIRINGS_MAX.beforeAnother && !hasSent;
  }

  isAsleep(key: string): boolean {
    return (this.#timers.get(key)?.wake ?? null) !== null;
  }

  /** Whether the timer has had all its chances since the latest news. */
  isSpent(key: string): boolean {
    return this.isAsleep(key) && (this.#timers.get(key)?.firings ?? 0) >= FIRINGS_MAX.atLast;
  }

  /** Call this when something new has happened. @param wakesTired false if tired timers can sleep on */
  onNews(wakesTired: boolean): void {
    for (const idle of this.#touched) {
      idle.firings = 0;
      if (idle.wake !== null && !wakesTired && idle.inVain >= TIRED_AFTER) continue;
      this.#wake(idle);
      this.#touched.delete(idle);
    }
  }

  /** Call this if no timer of the protocol is awake. */
  giveLastChances(): void {
    for (const idle of this.#touched) if (idle.firings < FIRINGS_MAX.atLast) this.#wake(idle);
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

function hasHadEnough({ firings, inVain, hasSent }: Idle, { ticks, hasStandIn }: DueTimer): boolean {
  if (ticks > 0 && !hasSent) return firings >= ticks || (firings >= TICKS_MAX.beforeAnother && hasStandIn());
  if (firings >= Math.max(FIRINGS_MAX.atLast, Math.min(ticks, TICKS_MAX.sending))) return true;
  return firings >= (inVain >= TIRED_AFTER ? 1 : FIRINGS_MAX.beforeAnother) && hasStandIn();
}
