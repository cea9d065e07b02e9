import { getOrCreate, sum } from "@bft/core";
import { executedKindsIn } from "./messages/cuts.ts";
import type { ChainScript } from "./run.ts";

/** The experiments can't simplify a failure that needs luck, so each of its chains could look new. */
const NEW_CHAINS_MAX = 4;

interface Symptom {
  chains: number;
  newChains: number;
  /** For each finding with this symptom, the kinds of message that it needs to succeed. */
  readonly causes: (readonly string[])[];
}

/**
 * The chains that have ended with each symptom. Many bugs have one symptom, such as a wrong hash, and only slow
 * experiments tell them apart. But a chain can't repeat a finding if it has not executed the messages that this needs.
 */
export class Sightings {
  readonly #bySymptom = new Map<string, Symptom>();

  get chains(): number {
    return sum(this.#bySymptom.values(), ({ chains }) => chains);
  }

  /** Returns how many chains have now ended alike, and whether none of their findings can explain this one. */
  add(symptom: string, script: ChainScript): Readonly<{ count: number; isNew: boolean }> {
    const seen = getOrCreate(this.#bySymptom, symptom, () => ({ chains: 0, newChains: 0, causes: [] }));
    seen.chains += 1;
    const executed = executedKindsIn(script);
    const isExplained = seen.causes.some((kinds) => kinds.every((kind) => executed.includes(kind)));
    // Another job might still be examining the first chain.
    const isPending = seen.chains > 1 && seen.causes.length === 0;
    const isNew = !isExplained && !isPending && seen.newChains < NEW_CHAINS_MAX;
    if (isNew) seen.newChains += 1;
    return { count: seen.chains, isNew };
  }

  /** Takes the result of the experiments on a chain. */
  explain(symptom: string, script: ChainScript, needs: readonly string[]): void {
    this.#bySymptom.get(symptom)?.causes.push(executedKindsIn(script).filter((kind) => needs.includes(kind)));
  }
}
