import { getOrCreate } from "@bft/core";
import { Random } from "@bft/lies";
import { Swarm } from "../tuning/swarm.js";
import { type Changes, TUNING } from "../tuning/table.js";
import type { Target, Try } from "./contract.js";
import type { Corpus, Move, Remembered } from "./corpus.js";
import type { Finding } from "./finding.js";
import type { SampleOptions } from "./options.js";
import type { Choice, Kept, Pool } from "./pool.js";

/** The parts of the loop in guided.ts. */
export interface Loop<State> {
  readonly target: Target<State>;
  readonly pools: readonly Pool<State>[];
  choose(): Choice<State>;
  tryOf(choice: Choice<State>): Try<State>;
}

type Played<State> = Readonly<{ found: Finding | null; reached: readonly Choice<State>[] }>;

/** Makes the tries of a search that has a corpus. Each has a seed of its own, so a later search can repeat it. */
export class RoutedTries<State> {
  readonly #loop: Loop<State>;
  readonly #corpus: Corpus;
  readonly #options: SampleOptions;
  readonly #random: Random;
  readonly #swarms = new Map<number, Swarm>();
  readonly #recalls = this.#recallAll();
  #tries = 0;

  constructor(loop: Loop<State>, corpus: Corpus, options: SampleOptions) {
    this.#loop = loop;
    this.#corpus = corpus;
    this.#options = options;
    this.#random = new Random(options.seed, "routes");
  }

  next(): Finding | null {
    this.#tries += 1;
    const recall = this.#random.chance(TUNING.corpus.recall) ? this.#recalls.next() : null;
    return recall?.done === false ? recall.value : this.#playNew(this.#loop.choose());
  }

  #playNew({ pool, from, seeksLivelock }: Choice<State>): Finding | null {
    const seed = this.#random.below(2 ** 32);
    const move = { seed, swarm: this.#options.seed, rates: from.rates, seeksLivelock, from: from.origin?.nth ?? 0 };
    return this.#play(pool, from.origin && from, move, null).found;
  }

  /** Makes one try in each step. */
  *#recallAll(): Generator<Finding | null, void> {
    const { leads, waiting } = this.#corpus;
    const played = new Map<string, Played<State>>();
    for (const route of leads.splice(0)) {
      const nearby = yield* this.#recall({ route, worth: 0 }, played);
      for (let i = 0; i < TUNING.corpus.triesNearLead && nearby.length > 0; i++) yield this.#playNew(this.#random.pick(nearby));
    }
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      yield* this.#recall(next, played);
      this.#corpus.recalled += 1;
    }
  }

  /** Returns the states on the way. With other code, a route can end early. @param played routes share beginnings */
  *#recall(
    { route: { variant, moves }, worth }: Remembered,
    played: Map<string, Played<State>>,
  ): Generator<Finding | null, Choice<State>[]> {
    const pool = this.#loop.pools.find((each) => this.#nameOfPool(each) === variant);
    if (pool === undefined) return [];
    const way: Choice<State>[] = [];
    let reached: readonly Choice<State>[] = [];
    for (const [index, move] of moves.entries()) {
      const start = reached[move.from] ?? reached.at(-1);
      if (index > 0 && start === undefined) break;
      const seeksLivelock = start?.seeksLivelock === true || (move.seeksLivelock && pool.variant.livelocks > 0);
      const key = JSON.stringify([variant, moves.slice(0, index + 1)]);
      const earlier = index === moves.length - 1 ? worth : 0;
      const isNew = !played.has(key);
      const result = getOrCreate(played, key, () => this.#play(pool, start?.from, { ...move, seeksLivelock }, earlier));
      reached = result.reached;
      way.push(...reached);
      if (isNew) yield result.found;
    }
    return way;
  }

  /** @param start undefined for a new run. @param earlier what a repeated try was worth, or null for a new one */
  #play(pool: Pool<State>, start: Kept<State> | undefined, move: Move, earlier: number | null): Played<State> {
    const isRecall = earlier !== null;
    const cost = this.#tries * pool.variant.share();
    const { rates, seeksLivelock } = move;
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
      ...this.#loop.tryOf({ pool, from, seeksLivelock }),
      // A target's periodic inspection must not take the place of a repeated try.
      ...(isRecall && { views: 0 }),
      random,
      tuning,
      reached: (state, score) => {
        const isNew = pool.archive.add(keep(state, false), score);
        if (isNew) this.#corpus.offer(route, score, cost, earlier ?? 0);
        // A target can go further from a new state, and the first try might have done so.
        return isNew || isRecall;
      },
      stalled: (state, length, cell) => {
        pool.stalls.add(keep(state, true), length, cell);
        this.#corpus.offer(route, { name: `stall ${length}`, weight: length ** 2, depth: 0 }, cost, earlier ?? 0);
      },
    });
    return { found: found && { ...found, route }, reached };
  }

  /** Several variants can have the same name. */
  #nameOfPool(pool: Pool<State>): string {
    const { name } = pool.variant;
    return `${name} ${this.#loop.pools.filter(({ variant }) => variant.name === name).indexOf(pool)}`;
  }
}
