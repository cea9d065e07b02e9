import type { Random } from "@bft/basics/random";
import type { Start } from "../tuning/driver.ts";
import type { Tuning } from "../tuning/table.ts";
import { Archive, type Score } from "./archive.ts";
import type { Variant } from "./contract.ts";
import type { Route } from "./finding.ts";
import { Rarities } from "./rarities.ts";
import { Stalls } from "./stalls.ts";

/** A state, and the member of the swarm whose rates have led to it. */
export interface Kept<State> {
  readonly state: State;
  readonly rates: number;
  /** Only in routes.ts: the state is the `nth` that the last try of this route has reached. */
  readonly origin?: Readonly<{ route: Route; nth: number }>;
}

/** All states of one variant from which a try can go on, whichever adversary has reached them. */
export class Pool<State> {
  readonly variant: Variant<State>;
  readonly decisions: Archive<Kept<State>>;
  readonly stalls: Stalls<Kept<State>>;
  readonly #archive: Archive<Kept<State>>;
  readonly #rarities: Rarities<Kept<State>>;

  constructor(variant: Variant<State>, random: Random, tuning: Tuning, burst?: number) {
    this.variant = variant;
    this.decisions = new Archive(random, tuning);
    this.stalls = new Stalls(random, tuning, burst);
    this.#archive = new Archive(random, tuning);
    this.#rarities = new Rarities(random, tuning);
  }

  /** Grows with each new kind of state that a try has reached or checked. */
  get kinds(): number {
    return this.#archive.groups + this.decisions.groups + this.stalls.kinds + this.#rarities.firstChecks;
  }

  /** How often a state for this start has been closer to a fork, or has stalled longer, than all before it. */
  recordsOf(start: Start): number {
    if (start === "dangerous") return this.#archive.records;
    return start === "stalled" ? this.stalls.records : 0;
  }

  /** Returns whether no similar state was known. */
  add(kept: Kept<State>, score: Score): boolean {
    if (score.traits !== undefined) this.#rarities.add(kept, score.depth, score.traits);
    return this.#archive.add(kept, score);
  }

  /** Null if the pool has no such state. */
  pick(start: Exclude<Start, "beginning">): Kept<State> | null {
    switch (start) {
      case "dangerous":
        return this.#archive.pick();
      case "rare":
        return this.#rarities.pickRare();
      case "unchecked":
        return this.#rarities.pickUnchecked();
      case "decided":
        return this.decisions.pick();
      case "stalled":
        return this.stalls.promising() ?? this.stalls.pick();
    }
  }
}

/** Where a try begins, and who plays it. */
export interface Choice<State> {
  readonly pool: Pool<State>;
  readonly from: Kept<State>;
  readonly seeksLivelock: boolean;
  readonly adversary?: string | undefined;
}
