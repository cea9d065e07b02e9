import { type Effect, sum } from "@bft/core";
import { BATCHES_KEPT, OPERATIONS_KEPT, type RecentBatch, TEXT_LENGTH_MAX } from "../admin/recent-batch.ts";

type Executed = Extract<Effect, { kind: "executed" }>;

/**
 * The latest batches that a replica has executed itself, for `bft status --log`. After a restart, it knows those that
 * it has replayed from its disk. A fetched state leaves a gap.
 */
export class RecentBatches {
  #batches: RecentBatch[] = [];

  readonly note = (effect: Effect): void => {
    if (effect.kind !== "executed") return;
    const { seq, digest, requests } = effect;
    const count = sum(requests, ({ operations }) => operations.length);
    const skipped = effect.skipped?.slice(0, OPERATIONS_KEPT).map((each) => ({ ...each, operation: copyOf(each.operation) }));
    this.#batches.push({ seq, digest, count, operations: firstOperations(effect), ...(skipped && { skipped }) });
    if (this.#batches.length > 2 * BATCHES_KEPT) this.#batches = this.latest();
  };

  latest(): RecentBatch[] {
    return this.#batches.slice(-BATCHES_KEPT);
  }

  /** `before` has the batches from before a reconfiguration. */
  continueFrom(before: RecentBatches): void {
    this.#batches = [...before.latest(), ...this.#batches];
  }
}

function firstOperations({ requests }: Executed): RecentBatch["operations"] {
  const first: RecentBatch["operations"] = [];
  for (const { operations, results } of requests)
    for (const [index, { ok, value }] of results.entries()) {
      if (first.length === OPERATIONS_KEPT) return first;
      first.push({ operation: shortened(operations[index] ?? ""), ok, value: value && shortened(value) });
    }
  return first;
}

function shortened(text: string): string {
  return text.length <= TEXT_LENGTH_MAX ? text : copyOf(`${text.slice(0, TEXT_LENGTH_MAX - 1)}…`);
}

/** A mere slice would keep the whole text in memory. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}
