import { getOrCreate, groupBy, sum } from "@bft/core";

/** How often the search has lied about one field of one kind of message. */
export interface FieldCount {
  readonly kind: string;
  /** A path such as `headers.view`. All elements of a list count as one field. */
  readonly field: string;
  /** The lies that a liar has made. */
  readonly changed: number;
  /** Those of them that have reached a correct replica, even if its checks have refused them. */
  readonly received: number;
}

/** Names a field. */
export type MessageField = Pick<FieldCount, "kind" | "field">;

const keyOf = ({ kind, field }: MessageField) => `${kind}\n${field}`;

/** Counts the lies of one search. */
export class FieldCounts {
  readonly #rows = new Map<string, MessageField & { changed: number; received: number }>();

  get rows(): readonly FieldCount[] {
    return [...this.#rows.values()].map((row) => ({ ...row }));
  }

  /** Gives these fields their rows, so that a verdict can name them if no lie follows. */
  declare(fields: readonly MessageField[]): void {
    for (const field of fields) this.#rowOf(field);
  }

  note(event: "changed" | "received", field: MessageField): void {
    this.#rowOf(field)[event] += 1;
  }

  isUntried(field: MessageField): boolean {
    return this.#rows.get(keyOf(field))?.received === 0;
  }

  #rowOf({ kind, field }: MessageField) {
    return getOrCreate(this.#rows, keyOf({ kind, field }), () => ({ kind, field, changed: 0, received: 0 }));
  }
}

/** Adds up the rows of several searches, threads or shards. */
export function mergedFields(rows: readonly FieldCount[]): readonly FieldCount[] {
  return [...groupBy(rows, keyOf).values()].map((alike) => ({
    ...alike[0],
    changed: sum(alike, ({ changed }) => changed),
    received: sum(alike, ({ received }) => received),
  }));
}
