import type { Random } from "@bft/basics/random";
import type { Tuning } from "../tuning/table.ts";

/** What a state is like. */
export interface Traits {
  /** Hashes of its features. Each inner list is one family of features, such as "where the replicas stand". */
  readonly features: readonly (readonly number[])[];
  /** Whether its try has ended there. A dead end usually lasts, so the last state of a try also tests the others. */
  readonly isLast: boolean;
}

interface Feature<T> {
  readonly hash: number;
  /** One of the shortest runs that have this feature. */
  example: T;
  depth: number;
  /** How many states have had the feature, how many tries have begun there, and how many of them were checked. */
  seen: number;
  tries: number;
  checks: number;
}

type Family<T> = Readonly<{ byHash: Map<number, Feature<T>>; all: Feature<T>[] }>;
type Unchecked<T> = Readonly<{ item: T; weight: number; features: readonly (readonly Feature<T>[])[] }>;

/**
 * Finds the rare states in an archive. Nearly every state is new as a whole, so this index keeps one example for each
 * feature of a state, as Go-Explore does for each cell (Ecoffet et al., Nature 2021). All families count equally, so
 * that a family with thousands of features doesn't hide a rare feature of a small one.
 *
 * To check that a cluster recovers takes as long as several moves, so not every state can be checked. The states wait
 * in a short list, and those go first whose features the earlier checks have covered least.
 */
export class Rarities<T> {
  /** How many checks have had a feature that no check had covered. */
  firstChecks = 0;
  readonly #families: Family<T>[] = [];
  readonly #random: Random;
  readonly #tuning: Tuning["rarities"];
  #unchecked: Unchecked<T>[] = [];

  constructor(random: Random, { rarities }: Tuning) {
    this.#random = random;
    this.#tuning = rarities;
  }

  add(item: T, depth: number, traits: Traits): void {
    const { replace, lastState, uncheckedMax } = this.#tuning;
    const replacesEqual = this.#random.chance(replace);
    const features = traits.features.map((hashes, index) => {
      this.#families[index] ??= { byHash: new Map(), all: [] };
      const family = this.#families[index];
      return hashes.map((hash) => {
        const feature =
          family.byHash.get(hash) ?? this.#insert(family, { hash, example: item, depth, seen: 0, tries: 0, checks: 0 });
        if (depth < feature.depth || (depth === feature.depth && replacesEqual)) [feature.example, feature.depth] = [item, depth];
        feature.seen += 1;
        return feature;
      });
    });
    this.#unchecked.push({ item, features, weight: traits.isLast ? lastState : 1 });
    if (this.#unchecked.length >= 2 * uncheckedMax) this.#sortUnchecked();
  }

  #insert({ byHash, all }: Family<T>, feature: Feature<T>): Feature<T> {
    const { familyMax } = this.#tuning;
    const place = all.length < familyMax ? all.length : this.#random.below(familyMax);
    const replaced = all[place];
    if (replaced !== undefined) byHash.delete(replaced.hash);
    all[place] = feature;
    byHash.set(feature.hash, feature);
    return feature;
  }

  /** A state with a feature that few runs have reached or gone on from. Short runs come first. */
  pickRare(): T | null {
    const random = this.#random;
    const { triesWeight, compared } = this.#tuning;
    const costOf = ({ seen, tries, depth }: Feature<T>) => (Math.sqrt(seen) + triesWeight * tries) * (1 + depth);
    const features = random.pick(this.#families)?.all ?? [];
    if (features.length === 0) return null;
    let best = random.pick(features);
    for (let left = random.pick(compared); left > 1; left--) {
      const other = random.pick(features);
      if (costOf(other) < costOf(best)) best = other;
    }
    best.tries += 1;
    return best.example;
  }

  /** Returns each state at most once. */
  pickUnchecked(): T | null {
    this.#sortUnchecked();
    const best = this.#unchecked.pop();
    if (best === undefined) return null;
    const features = best.features.flat();
    if (features.some(({ checks }) => checks === 0)) this.firstChecks += 1;
    for (const feature of features) feature.checks += 1;
    return best.item;
  }

  /** Puts the most urgent state last, and drops the least urgent ones. */
  #sortUnchecked(): void {
    const ranked = this.#unchecked.map((state) => ({ state, urgency: urgencyOf(state) })).sort((a, b) => a.urgency - b.urgency);
    this.#unchecked = ranked.slice(-this.#tuning.uncheckedMax).map(({ state }) => state);
  }
}

/** In each family, the feature with the fewest checks counts. */
function urgencyOf<T>({ features, weight }: Unchecked<T>): number {
  let urgency = 0;
  for (const family of features) {
    let fewest = Number.POSITIVE_INFINITY;
    for (const { checks } of family) fewest = Math.min(fewest, checks);
    urgency += weight / (1 + fewest);
  }
  return urgency;
}
