import type { FieldCounts } from "../../../driver/field-counts.ts";
import type { Snapshot } from "../cluster.ts";
import { type DeclaredField, valuesAt } from "./paths.ts";

/** Finds the states in which a sweep can reach a field about which no correct replica has received a lie. */
export class UntriedFields {
  readonly #counts: FieldCounts;
  /** The liars might never know another value for a field, so each field gets only a few extra sweeps. */
  readonly #sweepsLeft: Map<DeclaredField, number>;

  constructor(fields: readonly DeclaredField[], counts: FieldCounts, sweeps: number) {
    this.#counts = counts;
    this.#sweepsLeft = new Map(fields.map((field) => [field, sweeps]));
  }

  /** Whether this state should get a sweep. If so, its untried fields have used up one of theirs. */
  claim({ log }: Snapshot): boolean {
    let isClaimed = false;
    for (const [field, left] of this.#sweepsLeft) {
      if (left === 0 || !this.#counts.isUntried(field)) {
        this.#sweepsLeft.delete(field);
        continue;
      }
      const occurs = log.some(
        ({ envelope: { message } }) => message.kind === field.kind && valuesAt(message, field.path).length > 0,
      );
      if (occurs) this.#sweepsLeft.set(field, left - 1);
      isClaimed ||= occurs;
    }
    return isClaimed;
  }
}
