import type { Cluster, Step } from "../cluster.ts";
import type { Post } from "../envelopes.ts";

/** How often a timer fires without news: one that resends, and one whose ticks the rules might count. */
const FIRINGS_MAX = { resending: 2, counted: 64 };

type TimerStep = Step & { readonly kind: "timer" };

const kindInView = ({ envelope: { from, message, view, seq } }: Post) => `${from} ${message.kind} ${view} ${seq}`;
const contentOf = ({ envelope }: Post) => envelope.content;

/** Returns whether any of the texts is new. */
function addsTo(known: Set<string>, texts: readonly string[]): boolean {
  const { size } = known;
  for (const text of texts) known.add(text);
  return known.size > size;
}

/** Like the simulator (sim/src/run/stalls/idle-time.ts), this lets a timer sleep while it causes nothing new. */
export class IdleTimers {
  readonly #cluster: Cluster;
  /** For each timer, how much of its allowance it has used since the latest news. */
  readonly #used = new Map<string, number>();
  #asleep: TimerStep[] = [];
  /** What the correct replicas have said. Null until a timer fires twice, because the texts take time. */
  #said: Readonly<Record<"kinds" | "contents", Set<string>>> | null = null;
  readonly #haveFired = new Set<string>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  putsToSleep(step: TimerStep): boolean {
    const key = `${step.to} ${step.timer}`;
    const { log } = this.#cluster;
    if (this.#haveFired.has(key)) this.#said ??= { kinds: new Set(log.map(kindInView)), contents: new Set(log.map(contentOf)) };
    this.#haveFired.add(key);
    const isIdle =
      (this.#used.get(key) ?? 0) >= 1 || (!this.#cluster.isCorrect(step.to) && this.#said !== null && this.#used.has(key));
    if (isIdle) this.#asleep.push(step);
    else if (!this.#cluster.isCorrect(step.to)) this.#used.set(key, 0);
    return isIdle;
  }

  /** Call this after each step of a correct replica. A numbered heartbeat is news only once in a view. */
  isNews(step: Step, said: readonly Post[]): boolean {
    if (this.#said === null ? said.length > 0 : addsTo(this.#said.kinds, said.map(kindInView))) return true;
    if (step.kind !== "timer") return false;
    const isNumbered = this.#said !== null && addsTo(this.#said.contents, said.map(contentOf));
    const mightCount = said.length === 0 || (isNumbered && !this.#runsOtherTimer(step));
    const key = `${step.to} ${step.timer}`;
    this.#used.set(key, (this.#used.get(key) ?? 0) + 1 / (mightCount ? FIRINGS_MAX.counted : FIRINGS_MAX.resending));
    return false;
  }

  #runsOtherTimer({ timer }: TimerStep): boolean {
    const cluster = this.#cluster;
    return cluster.roles.correct.some((id) => cluster.node(id).state.timers.some(({ name, fired }) => name !== timer && !fired));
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
