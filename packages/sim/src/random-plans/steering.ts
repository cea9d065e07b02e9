import { Random } from "@bft/basics/random";
import { getOrCreate } from "@bft/core";

/**
 * Seeds come in blocks of this size.
 * Steering a seed uses only results from at least two blocks earlier, so threads rarely wait.
 */
const BLOCK = 64;
const DRAWN = 8;

/**
 * Steers a search towards rare situations in which replicas drop messages.
 * A steered seed copies options from a run that had one.
 */
export class Steering {
  readonly situations = new Set<string>();
  readonly #from: number;
  readonly #steers: boolean;
  readonly #news = new Map<number, readonly string[]>();
  /** For each situation, the first seed that reached it by chance, and the number of seeds that did. */
  readonly #reached = new Map<string, { readonly first: number; times: number }>();
  readonly #steered = new Set<number>();

  constructor(from: number, steers: boolean) {
    this.#from = from;
    this.#steers = steers;
  }

  /**
   * Before it calls `choose(next)`, the caller must have passed all seeds below the returned one to `learn`, in order.
   */
  needs(next: number): number {
    const block = Math.floor((next - this.#from) / BLOCK);
    return this.#from + (block - 1) * BLOCK;
  }

  learn(seed: number, situations: readonly string[]): void {
    for (const situation of situations) this.situations.add(situation);
    // Steered seeds don't count. Otherwise, the search would concentrate on fewer and fewer situations.
    if (this.#steers && !this.#steered.delete(seed)) this.#news.set(seed, situations);
  }

  /** The earlier seed from which `seed` copies options, or null. Must be called in the order of the seeds. */
  choose(seed: number): number | null {
    const needed = this.needs(seed);
    for (const [earlier, situations] of this.#news) {
      if (earlier >= needed) break;
      for (const situation of situations) getOrCreate(this.#reached, situation, () => ({ first: earlier, times: 0 })).times += 1;
      this.#news.delete(earlier);
    }
    const random = new Random(seed, "steering");
    const reached = [...this.#reached.values()];
    if (reached.length === 0 || !random.chance(0.5)) return null;
    this.#steered.add(seed);
    const drawn = Array.from({ length: DRAWN }, () => random.pick(reached));
    return drawn.reduce((rarest, each) => (each.times < rarest.times ? each : rarest)).first;
  }
}
