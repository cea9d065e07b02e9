import { getOrCreate } from "../collections.js";
import { Random } from "../random.js";

/** Seeds per block. The choices in block n depend only on results up to block n - 2, so threads rarely wait for each other. */
const BLOCK = 64;
/** Number of random situations to choose from for each steered seed. The rarest one is used. */
const DRAWN = 8;

/** Steers a hunt towards rare situations in which replicas drop messages. Many seeds copy options from a seed that reached one. */
export class Steering {
  readonly situations = new Set<string>();
  readonly #from: number;
  readonly #steers: boolean;
  readonly #news: { readonly seed: number; readonly situations: readonly string[] }[] = [];
  /** For each situation, the first seed that reached it by chance, and the number of seeds that did. */
  readonly #reached = new Map<string, { readonly first: number; times: number }>();
  readonly #steered = new Set<number>();

  /** @param steers if false, every seed chooses its own options, and the situations are only collected */
  constructor(from: number, steers: boolean) {
    this.#from = from;
    this.#steers = steers;
  }

  /** Before you call `choose(next)`, give `learn` the results of all seeds below the seed that this method returns. */
  needs(next: number): number {
    const block = Math.floor((next - this.#from) / BLOCK);
    return this.#from + (block - 1) * BLOCK;
  }

  /** Must be called in the order of the seeds. */
  learn(seed: number, situations: readonly string[]): void {
    for (const situation of situations) this.situations.add(situation);
    // Situations reached by steered seeds do not count. Otherwise, the hunt would concentrate on fewer and fewer situations.
    if (this.#steers && !this.#steered.delete(seed)) this.#news.push({ seed, situations });
  }

  /** Returns the earlier seed from which `seed` copies options, or null. Must be called in the order of the seeds. */
  choose(seed: number): number | null {
    if (!this.#steers) return null;
    const needed = this.needs(seed);
    for (let [news] = this.#news; news !== undefined && news.seed < needed; [news] = this.#news) {
      for (const situation of news.situations)
        getOrCreate(this.#reached, situation, () => ({ first: news.seed, times: 0 })).times += 1;
      this.#news.shift();
    }
    const random = new Random(seed, "steering");
    const reached = [...this.#reached.values()];
    if (reached.length === 0 || !random.chance(0.5)) return null;
    this.#steered.add(seed);
    const drawn = Array.from({ length: DRAWN }, () => random.pick(reached));
    return drawn.reduce((rarest, each) => (each.times < rarest.times ? each : rarest)).first;
  }
}
