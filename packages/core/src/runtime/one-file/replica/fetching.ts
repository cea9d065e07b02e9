import type { ReplicaId } from "../../../base/ids.ts";
import { Batch } from "../../replication/batch.ts";
import { partsIn } from "./values.ts";

/** A replica repeats at most this many questions in a status interval. More would exceed its budget at the others. */
const REPEATED_MAX = 16;

/** Asks `from` for the batch with this digest, or all replicas if `from` is null. */
export type Question = Readonly<{ digest: string; from: ReplicaId | null }>;

interface Wanted {
  batch: Batch | null;
  /** True if the protocol has asked for the batch in this status interval. */
  isNeeded: boolean;
}

/**
 * The batches that the protocol knows only by their digests (`Replica.fetch`).
 * A fetched batch stays here only while the protocol keeps asking for it, so a liar can't fill the memory with them.
 */
export class Fetching {
  readonly #wanted = new Map<string, Wanted>();
  readonly #questions: Question[] = [];
  readonly #places: () => Iterable<unknown>;
  #held: ReadonlyMap<string, Batch> | null = null;

  /** @param places returns all values in which this replica might have a batch */
  constructor(places: () => Iterable<unknown>) {
    this.#places = places;
  }

  get isWaiting(): boolean {
    return [...this.#wanted.values()].some(({ batch }) => batch === null);
  }

  /** Returns the batch if this replica has it. Otherwise, notes a question for `takeQuestions`. */
  fetch(digest: string, from: ReplicaId | null): Batch | null {
    const wanted = this.#wanted.get(digest);
    if (wanted !== undefined) wanted.isNeeded = true;
    const batch = this.held(digest);
    if (batch !== null || wanted !== undefined) return batch;
    this.#wanted.set(digest, { batch: null, isNeeded: true });
    this.#questions.push({ digest, from });
    return null;
  }

  held(digest: string): Batch | null {
    this.#held ??= batchesIn(this.#places());
    return this.#held.get(digest) ?? this.#wanted.get(digest)?.batch ?? null;
  }

  /** Searching all places is slow, so only a message with a batch is a reason to search again. */
  note(message: object): void {
    if (this.#held !== null && batchesIn([message]).size > 0) this.lookAgain();
  }

  /** Call this if the places have got a batch in another way, or have lost many. */
  lookAgain(): void {
    this.#held = null;
  }

  isMissing(digest: string): boolean {
    return this.#wanted.get(digest)?.batch === null;
  }

  add(batch: Batch): void {
    this.#wanted.set(batch.digest, { batch, isNeeded: true });
  }

  /** The replica that was asked first might lie. So the open questions now go to all replicas, and take turns. */
  onInterval(): void {
    this.lookAgain();
    for (const [digest, wanted] of [...this.#wanted]) {
      const { isNeeded, batch } = wanted;
      wanted.isNeeded = false;
      if (!isNeeded) this.#wanted.delete(digest);
      if (!isNeeded || batch !== null || this.#questions.length >= REPEATED_MAX) continue;
      this.#questions.push({ digest, from: null });
      this.#wanted.delete(digest);
      this.#wanted.set(digest, wanted);
    }
  }

  takeQuestions(): readonly Question[] {
    return this.#questions.splice(0);
  }
}

function batchesIn(values: Iterable<unknown>): ReadonlyMap<string, Batch> {
  const batches = partsIn(values).filter((part) => part instanceof Batch);
  return new Map(batches.map((batch) => [batch.digest, batch]));
}
