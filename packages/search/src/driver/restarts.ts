import type { Strategy } from "./strategy.ts";

/** A replica has about so many steps in a view, for each replica of the cluster. */
const STEPS_PER_REPLICA = 3;

/**
 * The restarts within one view or round. A replica can restart after any of its steps, but most often does so just
 * after it has said something: a promise that is not on its disk is then lost, while the others rely on it.
 */
export class Restarts {
  /** Whether a restarted replica gets what was kept from it. */
  readonly tempts: boolean = false;
  /** The replicas that are still to restart, each with the number of its steps so far. */
  readonly #victims = new Map<number, number>();
  readonly #moment: "timeout" | "message" | "step" = "step";
  readonly #steps: number = 0;
  readonly #strategy: Strategy;
  /** The kinds of messages that a timeout has caused. A replica can also send them to join the timeouts of others. */
  readonly #complaints = new Set<string>();

  constructor(strategy: Strategy, correct: readonly number[]) {
    this.#strategy = strategy;
    const { within, afterPromise, all, timeOutFirst, tempts } = strategy.tuning.restarts;
    const random = strategy.choice("restarts within");
    if (!random.chance(within)) return;
    for (const id of random.chance(all) ? correct : random.sample(correct, 1)) this.#victims.set(id, 0);
    this.tempts = random.chance(tempts);
    this.#steps = 1 + random.below(STEPS_PER_REPLICA * correct.length);
    if (random.chance(afterPromise)) this.#moment = random.chance(timeOutFirst) ? "timeout" : "message";
  }

  /** Whether this replica should hear nothing of the view until it has timed out and restarted. */
  awaitsTimeout(id: number): boolean {
    return this.#moment === "timeout" && this.#victims.has(id);
  }

  /** Call this after each step of a replica, with the kinds of messages that it has sent. */
  isDue(id: number, isTimeout: boolean, said: readonly string[]): boolean {
    const steps = this.#victims.get(id);
    if (steps === undefined) return false;
    if (isTimeout) for (const kind of said) this.#complaints.add(kind);
    const isDue = this.#moment === "step" ? steps + 1 === this.#steps : said.some((kind) => this.#isPromise(kind));
    if (isDue) this.#victims.delete(id);
    else this.#victims.set(id, steps + 1);
    return isDue;
  }

  #isPromise(kind: string): boolean {
    if (this.#moment === "timeout") return this.#complaints.has(kind);
    return this.#strategy.choice(`restart after ${kind}`).pick([true, false]);
  }
}
