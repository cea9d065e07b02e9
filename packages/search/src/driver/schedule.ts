import type { Random } from "@bft/basics/random";
import { workSoFar } from "@bft/sim/work";
import type { Shares, Start } from "../tuning/driver.ts";
import { SWARM_SIZE, type Swarm } from "../tuning/swarm.ts";
import type { Choice, Kept, Pool } from "./pool.ts";
import { Yield } from "./yield.ts";

/** The tries of one adversary from one kind of start, in one variant. */
interface Lane<State> {
  readonly pool: Pool<State>;
  readonly adversary: string;
  readonly start: Start;
  readonly share: number;
  readonly yield: Yield;
  /** The work that the lane has done, divided by its share. */
  turn: number;
  /** The records that have raised its yield so far, whichever lane has set them. */
  records: number;
}

/** The counters when a try began. */
type Reading<State> = Readonly<{ lane: Lane<State>; work: number; kinds: number }>;

/**
 * Shares the time between the adversaries and variants of a target. One try can take a hundred times as long as
 * another, so the schedule shares work and not tries: the lane that is furthest behind its share plays next (stride
 * scheduling), and the share follows the lane's yield. Work is counted in steps, so a seed always gives one schedule.
 */
export class Schedule<State> {
  readonly #lanes: readonly Lane<State>[];
  readonly #random: Random;
  readonly #swarm: Swarm;
  #playing: Reading<State> | null = null;

  constructor(pools: readonly Pool<State>[], adversaries: Readonly<Record<string, Shares>>, random: Random, swarm: Swarm) {
    this.#random = random;
    this.#swarm = swarm;
    const uses = Object.entries(adversaries).flatMap(([adversary, shares]) =>
      Object.entries(shares).map(([start, share]) => ({ adversary, start: start as Start, share })),
    );
    this.#lanes = pools.flatMap((pool) =>
      uses.map((use) => ({ pool, ...use, yield: new Yield(swarm.common.yields), turn: 0, records: 0 })),
    );
  }

  choose(): Choice<State> & Readonly<{ adversary: string }> {
    // Lanes are compared by the end of their next try, or each would begin with one try, however small its share.
    const endOf = (lane: Lane<State>) => lane.turn + this.#swarm.common.yields.usualTryMs / shareOf(lane);
    for (;;) {
      const lane = this.#lanes.reduce((a, b) => (endOf(b) < endOf(a) ? b : a));
      // A lane that has had no share yet must not catch up afterwards.
      for (const each of this.#lanes) if (shareOf(each) === 0) each.turn = lane.turn;
      const { pool, adversary, start } = lane;
      this.#playing = { lane, work: workSoFar(), kinds: pool.kinds };
      const from = this.#startFor(lane);
      if (from !== null) return { pool, from, adversary, seeksLivelock: start === "stalled" };
      this.charge();
    }
  }

  /** Call this after the chosen try, also if it was cut short. */
  charge(): void {
    if (this.#playing === null) return;
    const { lane, work, kinds } = this.#playing;
    const { pool } = lane;
    const workMs = Math.max(this.#swarm.common.yields.leastTryMs, (workSoFar() - work) / 1_000);
    lane.yield.note(workMs, pool.kinds > kinds);
    for (const each of this.#lanes) {
      const records = each.pool.recordsOf(each.start);
      if (records > each.records) this.#noteRecord(each);
      each.records = records;
    }
    lane.turn += workMs / shareOf(lane);
    this.#playing = null;
  }

  /** A long stall is as good a lead in a rarely tried variant as in the main one. */
  #noteRecord({ pool, start, yield: rising }: Lane<State>): void {
    const largest = Math.max(...this.#lanes.map((each) => each.pool.variant.share()));
    const isLevelled = start === "stalled" && this.#swarm.common.yields.afterRecord > 1;
    rising.noteRecord(isLevelled ? largest / Math.max(1, pool.variant.share()) : 1);
  }

  #startFor({ pool, start }: Lane<State>): Kept<State> | null {
    const random = this.#random;
    const rates = random.below(SWARM_SIZE);
    if (start === "beginning") return { state: pool.variant.begin(random, this.#swarm.tuningOf(rates)), rates };
    const known = pool.pick(start);
    return known === null || start === "stalled" ? known : { ...known, rates };
  }
}

function shareOf<State>({ pool, share, yield: { factor } }: Lane<State>): number {
  return pool.variant.share() * share * factor;
}
