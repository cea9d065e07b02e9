import { natural } from "@bft/basics/decode";
import { SKIP_REASONS } from "@bft/core";
import * as v from "valibot";

export const BATCHES_KEPT = 256;
export const OPERATIONS_KEPT = 4;
export const TEXT_LENGTH_MAX = 100;

const text = v.pipe(v.string(), v.maxLength(TEXT_LENGTH_MAX));
const operation = v.object({ operation: text, ok: v.boolean(), value: v.nullable(text) });
const skippedRequest = v.object({
  client: natural,
  timestamp: natural,
  operation: text,
  count: natural,
  because: v.picklist(SKIP_REASONS),
  executedAt: v.optional(natural),
});
const batch = v.object({
  seq: natural,
  digest: text,
  count: natural,
  operations: v.pipe(v.array(operation), v.maxLength(OPERATIONS_KEPT)),
  /** The first requests that had no effect here. Missing if there are none, and in earlier releases. */
  skipped: v.exactOptional(v.pipe(v.array(skippedRequest), v.maxLength(OPERATIONS_KEPT))),
});

/** An executed batch, with the first of its `count` operations and their results. */
export type RecentBatch = v.InferOutput<typeof batch>;

export const recentBatchesSchema = v.pipe(v.array(batch), v.maxLength(BATCHES_KEPT));
