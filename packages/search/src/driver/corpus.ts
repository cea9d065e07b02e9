import { getOrCreate } from "@bft/core";
import { TUNING } from "../tuning/table.js";
import type { Score } from "./archive.js";

/** One try: its seed, and its rates, which are a member of the swarm with the seed `swarm`. */
export interface Move {
  readonly seed: number;
  readonly swarm: number;
  readonly rates: number;
  readonly seeksLivelock: boolean;
  /** From which of the previous try's states this one goes on. */
  readonly from: number;
}

/** The tries that have led to a state. They name no message, so they give a valid run of a changed protocol, too. */
export type Route = Readonly<{ variant: string; moves: readonly Move[] }>;

/** A route, and how promising it is. */
export type Remembered = Readonly<{ route: Route; worth: number }>;

/** What one thread takes over from earlier searches, and leaves to later ones. */
export class Corpus {
  /** The routes of earlier searches that are still to be played, the best first. */
  readonly waiting: Remembered[];
  /** The routes of findings whose scripts no longer apply. The search stays near them for a while. */
  readonly leads: Route[];
  /** How many of the waiting routes have been played. */
  recalled = 0;
  readonly #groups = new Map<string, Remembered>();

  constructor(earlier: readonly Remembered[], leads: readonly Route[] = []) {
    this.waiting = bestOf(earlier);
    this.leads = [...leads];
  }

  /**
   * Keeps the shortest route to each group. The next search finds common groups sooner than it can repeat a route, so
   * a group is worth as much as it has cost to reach.
   * @param cost the tries so far, times the share of the route's variant
   * @param earlier the route's worth in an earlier search, or 0
   */
  offer(route: Route, { name, weight, depth }: Omit<Score, "cell">, cost: number, earlier: number): void {
    const key = `${route.variant} ${name}`;
    const known = this.#groups.get(key);
    if (route.moves.length > (known?.route.moves.length ?? TUNING.corpus.movesMax)) return;
    const worth = known?.worth ?? Math.max(earlier, (cost * weight) / (TUNING.archive.depthOffset + depth) ** 2);
    this.#groups.set(key, { route, worth });
  }

  /** What the next search should begin with. */
  get best(): readonly Remembered[] {
    return bestOf([...this.waiting, ...this.#groups.values()]);
  }
}

/** The most promising routes, each once, the best first. */
export function bestOf(all: readonly Remembered[]): Remembered[] {
  const best = new Map<string, Remembered>();
  for (const each of all.toSorted((a, b) => b.worth - a.worth))
    if (best.size < TUNING.corpus.routesMax) getOrCreate(best, JSON.stringify(each.route), () => each);
  return [...best.values()];
}
