import { getOrCreate } from "@bft/core";
import type { Evaluation, RuleCall } from "../evaluations.js";
import { ReplicaObstacles } from "../obstacles.js";

/** Something that the rules of a correct replica have done in the step `tick`. */
export type TracedCall = Readonly<{ replica: number; tick: number; call: RuleCall }>;

/** The history keeps so many calls of each sort and name, such as the latest votes. */
const CALLS_MAX = 24;

const KEPT: readonly RuleCall["did"][] = ["tell", "execute", "accept", "refuse", "wait"];

/** What the rules of the correct replicas have done in a run. It keeps only the latest calls. */
export class RuleHistory {
  readonly #calls = new Map<string, TracedCall[]>();
  readonly #obstacles = new Map<number, ReplicaObstacles>();
  /** For each replica and statement, its latest evaluation under each caller. */
  readonly #latest = new Map<string, Map<number | undefined, Evaluation>>();

  note(replica: number, tick: number, calls: readonly RuleCall[]): void {
    this.obstaclesOf(replica).note(calls);
    for (const call of calls) {
      if (call.did === "evaluate") this.#onEvaluated(replica, call);
      if (!KEPT.includes(call.did)) continue;
      const alike = getOrCreate(this.#calls, `${call.did} ${call.name}`, () => []);
      if (alike.push({ replica, tick, call }) > CALLS_MAX) alike.shift();
    }
  }

  #onEvaluated(replica: number, call: RuleCall): void {
    const [each] = call.stack as readonly [Evaluation];
    getOrCreate(this.#latest, `${replica} ${each.index}`, () => new Map()).set(each.caller?.index, each);
  }

  /** In the order of time. */
  get calls(): readonly TracedCall[] {
    return [...this.#calls.values()].flat().sort((a, b) => a.tick - b.tick);
  }

  obstaclesOf(replica: number): ReplicaObstacles {
    return getOrCreate(this.#obstacles, replica, () => new ReplicaObstacles());
  }

  latestOf(replica: number, statement: number): readonly Evaluation[] {
    return [...(this.#latest.get(`${replica} ${statement}`)?.values() ?? [])];
  }
}
