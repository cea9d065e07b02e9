import { INTEGER_MAX } from "../ids.js";
import type { QuorumSystem } from "../quorum.js";
import type { ReplicaRecord } from "./record.js";

/**
 * On several machines, a replica without a record first asks the other replicas whether it is new (docs/adr/0024). Each answers with a number.
 *
 * - 0: the answering replica has executed nothing, and has never heard of the asker. Its record lists the replicas that it has heard of.
 * - `ASKS_TOO`: the answering replica has no record either, and has not received enough answers yet.
 * - anything else: the answering replica has executed something, or has heard of the asker.
 */
export const ASKS_TOO = INTEGER_MAX;

/** The answer to the replica with the public `key`, from a replica that has executed `executed` batches of this cluster. */
export function answerTo(key: string, record: ReplicaRecord | null, executed: number): number {
  // A replica that has lost its `heard` list might have heard of the asker, so it must not answer 0.
  const mightHaveHeard = record === null || record.heard === null || record.heard.includes(key);
  return Math.max(mightHaveHeard ? 1 : 0, executed);
}

/** `isNew` is null until the answers suffice. */
export interface Verdict {
  readonly isNew: boolean | null;
  /** The answer that this replica now gives when other replicas ask. */
  readonly answer: 0 | typeof ASKS_TOO;
}

/** Decides by the rules of docs/adr/0024, from the latest answer of each other replica. */
export function verdictOn(
  answers: readonly number[],
  { replicas, quorum, weakQuorum }: Pick<QuorumSystem, "replicas" | "quorum" | "weakQuorum">,
): Verdict {
  const count = (isCounted: (answer: number) => boolean) => answers.filter(isCounted).length;
  const unheard = count((answer) => answer === 0);
  const asking = count((answer) => answer === ASKS_TOO);
  if (answers.length - unheard - asking >= weakQuorum) return { isNew: false, answer: ASKS_TOO };
  const canLie = weakQuorum > 1;
  const needed = canLie ? quorum - 1 : replicas - 1;
  const isNew = (canLie ? unheard + asking : unheard) >= needed ? true : null;
  return { isNew, answer: unheard + asking >= needed ? 0 : ASKS_TOO };
}
