import type { Cluster, Step } from "../cluster.js";
import type { Post } from "../envelopes.js";

/** How often a timer fires without news: one that resends, and a silent one, whose ticks the rules might count. */
const FIRINGS_MAX = { resending: 2, silent: 64 };

type TimerStep = Step & { readonly kind: "timer" };

/** Like the simulator (sim/src/run/stalls/idle-time.ts), this lets a timer sleep while it causes nothing new. */
export class IdleTimers {
  readonly #cluster: Cluster;
  /** For each timer, how much of its allowance it has used since the latest news. */
  readonly #used = new Map<string, number>();
  #asleep: TimerStep[] = [];
  /** What the correct replicas have said. Null until a timer fires twice, because the texts take time. */
  #said: Set<string> | null = null;
  readonly #haveFired = new Set<string>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  putsToSleep(step: TimerStep): boolean {
    const key = `${step.to} ${step.timer}`;
    if (this.#haveFired.has(key)) this.#said ??= new Set(this.#cluster.log.map(({ envelope }) => envelope.content));
    this.#haveFired.add(key);
    const isIdle =
      (this.#used.get(key) ?? 0) >= 1 || (!this.#cluster.isCorrect(step.to) && this.#said !== null && this.#used.has(key));
    if (isIdle) this.#asleep.push(step);
    else if (!this.#cluster.isCorrect(step.to)) this.#used.set(key, 0);
    return isIdle;
  }

  /** Call this after each step of a correct replica. */
  isNews(step: Step, said: readonly Post[]): boolean {
    const known = this.#said;
    const size = known?.size;
    for (const { envelope } of known === null ? [] : said) known?.add(envelope.content);
    if (known === null ? said.length > 0 : known.size !== size) return true;
    if (step.kind !== "timer") return false;
    const key = `${step.to} ${step.timer}`;
    this.#used.set(key, (this.#used.get(key) ?? 0) + 1 / (said.length > 0 ? FIRINGS_MAX.resending : FIRINGS_MAX.silent));
    return false;
  }

  /** Returns the timers that have slept. They are due `now`. */
  wake(now: number): readonly Step[] {
    if (this.#used.size > 0) this.#used.clear();
    if (this.#asleep.length === 0) return this.#asleep;
    const woken = this.#asleep.map((step) => ({ ...step, at: now }));
    this.#asleep = [];
    return woken;
  }
}
