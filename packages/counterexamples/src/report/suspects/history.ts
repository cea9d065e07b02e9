import { getOrCreate } from "@bft/core";
import type { RuleCall } from "../evaluations.ts";

/** Something that the rules of a correct replica have done in the step `tick`. */
export type TracedCall = Readonly<{ replica: number; tick: number; call: RuleCall }>;

/** The history keeps so many calls of each sort and name, such as the latest votes. */
const CALLS_MAX = 24;

const KEPT: readonly RuleCall["did"][] = ["tell", "execute", "accept", "refuse", "wait"];

/** What the rules of the correct replicas have done in a run. It keeps only the latest calls. */
export class RuleHistory {
  readonly #calls = new Map<string, TracedCall[]>();

  note(replica: number, tick: number, calls: readonly RuleCall[]): void {
    for (const call of calls) {
      if (!KEPT.includes(call.did)) continue;
      const alike = getOrCreate(this.#calls, `${call.did} ${call.name}`, () => []);
      if (alike.push({ replica, tick, call }) > CALLS_MAX) alike.shift();
    }
  }

  /** In the order of time. */
  get calls(): readonly TracedCall[] {
    return [...this.#calls.values()].flat().sort((a, b) => a.tick - b.tick);
  }
}
