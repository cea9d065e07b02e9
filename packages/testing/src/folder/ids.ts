import { sha256 } from "@bft/lies";
import { harmOf } from "@bft/observe";

/** What tells one bug from another. Two runs that agree in all of this count as the same finding. */
export interface FindingSignature {
  readonly checker: string;
  /** How the run ends, without replicas, views or times. Users keep hashes of this text, so never reword it. */
  readonly symptom: string;
  /** The kinds of faults without which the run doesn't end like that. */
  readonly needs: readonly string[];
}

/** Such as `fork-0123abcd`. It names the finding's file, and users write it into known.txt. */
export function idOf({ checker, symptom, needs }: FindingSignature, word: string = harmOf(checker) ?? "rule"): string {
  return `${word}-${sha256(JSON.stringify([checker, symptom, needs])).slice(0, 8)}`;
}
