import type { Random } from "@bft/basics/random";
import { ascending, range } from "@bft/core";
import { sampleWithin } from "@bft/sim";
import { TUNING } from "../../tuning/table.ts";
import type { DagCluster, Snapshot } from "./cluster.ts";

// A state is bivalent if a leader can still be decided in two ways (Fischer, Lynch and Paterson, JACM '85). A fork is
// a decision in a bivalent state. So the search keeps a leader bivalent for as many rounds as it can. It can't read
// the protocol's rules, so it plays some endings of the run, and compares what they commit.

/** Endings take long. They are needless unless a replica has left an undecided leader's round. */
export function canBeBivalent({ round, correct }: DagCluster): boolean {
  return correct.some((node) => {
    const { committed } = node.dag;
    const isLed = (each: number) => node.leaderOf(each) !== null;
    // A protocol need not name its leaders.
    const namesLeaders = range(TUNING.dag.tries.roundsMax, 1).some(isLed);
    return range(round - committed - 1, committed + 1).some((earlier) => !namesLeaders || isLed(earlier));
  });
}

/** For each ending, the replicas that nobody hears any more. They hear all, so they can commit alone. */
export function unheardInEndings(
  { setting: { plan, crashes } }: Snapshot,
  random: Random,
  endingsMax: number,
): readonly number[][] {
  const draw = () => ascending(sampleWithin(random, plan, range(plan.replicas), plan.faults + crashes));
  const different = new Map(
    range(endingsMax ** 2)
      .map(draw)
      .map((ids) => [ids.join(), ids]),
  );
  return [...different.values()].slice(0, endingsMax);
}

/** Compares the endings of one state by the next leader that each one commits. */
export class Endings {
  readonly #round: number;
  /** The number of leaders that all correct replicas have committed before the endings. */
  readonly #settled: number;
  /** The rounds of the next leaders, by their ids. */
  readonly #outcomes = new Map<string, number>();

  constructor({ round, correct }: DagCluster) {
    this.#round = round;
    this.#settled = Math.min(...correct.map(({ state }) => state.leaders.length));
  }

  /** Call this after each round of an ending. It ends once the others have decided all that the unheard ones have. */
  isOver({ correct }: DagCluster, unheard: readonly number[]): boolean {
    const heard = correct.filter(({ id }) => !unheard.includes(id));
    const [next] = heard.flatMap(({ state }) => state.leaders[this.#settled] ?? []);
    if (next === undefined) return false;
    this.#outcomes.set(next.id, next.round);
    return correct.every(({ dag }) => heard.some((other) => other.dag.committed >= dag.committed));
  }

  /** For how many rounds a leader has been bivalent, or 0. */
  get bivalentRounds(): number {
    return this.#outcomes.size < 2 ? 0 : Math.max(0, this.#round - Math.min(...this.#outcomes.values()));
  }
}
