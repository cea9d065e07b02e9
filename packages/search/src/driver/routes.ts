import { Random } from "@bft/basics/random";
import { getOrCreate } from "@bft/core";
import { Swarm } from "../tuning/swarm.ts";
import { type Changes, TUNING } from "../tuning/table.ts";
import type { Target, Try } from "./contract.ts";
import type { Finding, Move, Route } from "./finding.ts";
import type { SampleOptions } from "./options.ts";
import type { Choice, Kept, Pool } from "./pool.ts";

/** The parts of the loop in guided.ts. */
export interface Loop<State> {
  readonly target: Target<State>;
  readonly pools: readonly Pool<State>[];
  choose(): Choice<State>;
  tryOf(choice: Choice<State>, route: Route): Try<State>;
}

type Played<State> = Readonly<{ found: Finding | null; reached: readonly Choice<State>[] }>;

/** Makes the tries of `bft test`. Each has a seed of its own, so a later search can repeat it. */
export class RoutedTries<State> {
  readonly #loop: Loop<State>;
  readonly #options: SampleOptions;
  readonly #random: Random;
  readonly #swarms = new Map<number, Swarm>();
  readonly #recalls: Generator<Finding | null, void>;

  constructor(loop: Loop<State>, leads: readonly Route[], options: SampleOptions) {
    this.#loop = loop;
    this.#recalls = this.#triesNear(leads);
    this.#options = options;
    this.#random = new Random(options.seed, "routes");
  }

  next(): Finding | null {
    const recall = this.#random.chance(TUNING.stale.recall) ? this.#recalls.next() : null;
    return recall?.done === false ? recall.value : this.#playNew(this.#loop.choose());
  }

  #playNew({ pool, from, seeksLivelock, adversary }: Choice<State>): Finding | null {
    const seed = this.#random.below(2 ** 32);
    const move = { seed, swarm: this.#options.seed, rates: from.rates, seeksLivelock, adversary, from: from.origin?.nth ?? 0 };
    return this.#play(pool, from.origin && from, move, false).found;
  }

  /** Makes one try in each step. */
  *#triesNear(leads: readonly Route[]): Generator<Finding | null, void> {
    for (const route of leads) {
      const nearby = yield* this.#recall(route);
      for (let i = 0; i < TUNING.stale.triesNearLead && nearby.length > 0; i++) yield this.#playNew(this.#random.pick(nearby));
    }
  }

  /** Returns the states on the way. With other code, a route can end early. */
  *#recall({ variant, moves }: Route): Generator<Finding | null, Choice<State>[]> {
    const pool = this.#loop.pools.find((each) => this.#nameOfPool(each) === variant);
    if (pool === undefined) return [];
    const way: Choice<State>[] = [];
    let reached: readonly Choice<State>[] = [];
    for (const [index, move] of moves.entries()) {
      const start = reached[move.from] ?? reached.at(-1);
      if (index > 0 && start === undefined) break;
      const seeksLivelock = start?.seeksLivelock === true || (move.seeksLivelock && pool.variant.livelocks !== 0);
      const result = this.#play(pool, start?.from, { ...move, seeksLivelock }, true);
      reached = result.reached;
      way.push(...reached);
      yield result.found;
    }
    return way;
  }

  /** @param start undefined for a new run */
  #play(pool: Pool<State>, start: Kept<State> | undefined, move: Move, isRecall: boolean): Played<State> {
    const { rates, seeksLivelock, adversary } = move;
    const random = new Random(move.seed, "try");
    const swarm = getOrCreate(this.#swarms, move.swarm, () => new Swarm(move.swarm, this.#options.withoutIdeas));
    const tuning = (style?: Changes) => swarm.tuningOf(rates, style);
    const from = start ?? { state: pool.variant.begin(random, tuning()), rates };
    const route = { variant: this.#nameOfPool(pool), moves: [...(start?.origin?.route.moves ?? []), move] };
    const reached: Choice<State>[] = [];
    const keep = (state: State, isStall: boolean): Kept<State> => {
      const kept = { state, rates, origin: { route, nth: reached.length } };
      reached.push({ pool, from: kept, seeksLivelock: isStall });
      return kept;
    };
    const found = this.#loop.target.play(from.state, {
      ...this.#loop.tryOf({ pool, from, seeksLivelock, adversary }, route),
      // A target's periodic inspection must not take the place of a repeated try.
      ...(isRecall && { views: 0 }),
      random,
      tuning,
      // A target can go further from a new state, and the first try might have done so.
      reached: (state, score) => pool.add(keep(state, false), score) || isRecall,
      decided: (state, score) => void pool.decisions.add(keep(state, false), score),
      stalled: (state, length, cell) => pool.stalls.add(keep(state, true), length, cell),
    });
    return { found: found && { ...found, route }, reached };
  }

  /** Several variants can have the same name. */
  #nameOfPool(pool: Pool<State>): string {
    const { name } = pool.variant;
    return `${name} ${this.#loop.pools.filter(({ variant }) => variant.name === name).indexOf(pool)}`;
  }
}
