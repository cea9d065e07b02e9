import type { RuntimeState } from "./state.ts";

export const STATUS_TIMER = "status";

/** While the leader is about to stop, timers fire after this many milliseconds. */
const HURRIED_MS = 1;

/** Timers whose names differ only in a number are of one kind, because a protocol can put a count into the name. */
export function timerKind(name: string): string {
  return name.replace(/\d+/g, "");
}

type Round = number | string | undefined;
type Timer = { readonly round: Round; readonly isHurried: boolean; fired: boolean };
type Asked = Readonly<{ ms: number; round: Round; isHurried: boolean }>;

/** A timer runs for as long as each run of `advance` calls `waited` with its name. */
export class Timers {
  readonly running = new Map<string, Timer>();
  readonly #r: Pick<RuntimeState, "emit">;
  readonly #asked = new Map<string, Asked>();
  /** The timer that a rehearsal sees as fired, and the first round that the rules have asked for since. */
  #rehearsed: { readonly name: string; asked?: Asked } | null = null;

  constructor(r: Pick<RuntimeState, "emit">) {
    this.#r = r;
  }

  /** Call this before `advance` runs. */
  forgetQuestions(): void {
    if (this.#asked.size > 0) this.#asked.clear();
  }

  waited(name: string, ms: number, round: Round, isHurried: boolean): boolean {
    if (name === STATUS_TIMER) throw new RangeError(`a timer cannot have the name "${name}"; choose another one`);
    if (!(ms >= 0)) throw new RangeError(`waited("${name}") needs a number of milliseconds, not ${ms}`);
    if (ms === Number.POSITIVE_INFINITY && !isHurried) return false;
    const asked = { ms, round, isHurried };
    this.#asked.set(name, asked);
    if (this.#rehearsed?.name === name) {
      this.#rehearsed.asked ??= asked;
      return this.#rehearsed.asked.round === round;
    }
    const timer = this.running.get(name);
    return timer !== undefined && timer.round === round && timer.fired;
  }

  /** Starts the timers that the last run of `advance` asked for, and cancels all other timers. */
  set(): void {
    for (const name of this.running.keys()) {
      if (this.#asked.has(name)) continue;
      this.running.delete(name);
      this.#r.emit({ kind: "cancel-timer", timer: name });
    }
    for (const [name, { ms, round, isHurried }] of this.#asked) {
      const timer = this.running.get(name);
      // A hurried timer stays hurried. Otherwise, a lying leader could restart it again and again: it would say that it
      // is about to stop, and take that back at once.
      if (timer !== undefined && timer.round === round && (timer.fired || timer.isHurried || !isHurried)) continue;
      this.running.set(name, { round, isHurried, fired: false });
      const delayMs = Math.max(1, Math.round(isHurried ? Math.min(ms, HURRIED_MS) : ms));
      this.#r.emit({ kind: "start-timer", timer: name, delayMs });
    }
  }

  fire(name: string): void {
    const timer = this.running.get(name);
    if (timer !== undefined) timer.fired = true;
  }

  /** Lets `run` see a timer as fired once. Its round can be any, because a count of ticks often serves as the round. */
  whileFired(name: string | null, run: () => void): void {
    this.#rehearsed = name === null ? null : { name };
    try {
      run();
    } finally {
      this.#rehearsed = null;
    }
  }

  /** Whether the last run of `advance` has asked for a timer that doesn't run yet. */
  get asksForNewTimer(): boolean {
    const running = [...this.running.keys()].map(timerKind);
    return [...this.#asked.keys()].some((name) => !running.includes(timerKind(name)));
  }

  cancelAll(): void {
    this.forgetQuestions();
    this.set();
  }
}
