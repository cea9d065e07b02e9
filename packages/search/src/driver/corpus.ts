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
  readonly #groups = new Map<string, Remembered[]>();

  constructor(earlier: readonly Remembered[], leads: readonly Route[] = []) {
    this.waiting = bestOf(earlier);
    this.leads = [...leads];
  }

  /** Each group keeps its shortest runs, and of those the latest. @param share that of the route's variant */
  offer(route: Route, { name, weight, depth }: Omit<Score, "cell">, share: number): void {
    if (route.moves.length > TUNING.corpus.movesMax) return;
    const group = getOrCreate(this.#groups, `${route.variant} ${name}`, () => []);
    if (group.some((each) => each.route === route)) return;
    group.unshift({ route, worth: (share * weight) / (TUNING.archive.depthOffset + depth) ** 2 });
    group.sort((a, b) => b.worth - a.worth).splice(TUNING.corpus.groupMax);
  }

  /** What the next search should begin with. Each further route of a group is worth less. */
  get best(): readonly Remembered[] {
    const ranked = (group: readonly Remembered[]) => group.map(({ route, worth }, i) => ({ route, worth: worth / (i + 1) }));
    return bestOf([...this.waiting, ...[...this.#groups.values()].flatMap(ranked)]);
  }
}

/** The most promising routes, each once, the best first. */
export function bestOf(all: readonly Remembered[]): Remembered[] {
  const best = new Map<string, Remembered>();
  for (const each of all.toSorted((a, b) => b.worth - a.worth))
    if (best.size < TUNING.corpus.routesMax) getOrCreate(best, JSON.stringify(each.route), () => each);
  return [...best.values()];
}
