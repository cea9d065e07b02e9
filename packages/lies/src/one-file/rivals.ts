import { requestText } from "@bft/core";
import { type Batch, claimOf, makeBatch } from "@bft/core/pbft";
import type { Liar } from "../lie.ts";

/** If the batch has a request of a race, returns a batch in which a rival comes first. */
export function rivalBatch({ context, ports }: Liar, batch: Batch | null): Batch | null {
  const rivals = context.rivals?.() ?? [];
  if (batch === null || rivals.length < 2) return null;
  const proposed = new Set(batch.requests.map(({ message }) => requestText(message)));
  const missing = rivals.filter(({ message }) => !proposed.has(requestText(message)));
  if (missing.length === rivals.length) return null;
  return makeBatch(missing.length > 0 ? missing.map((each) => claimOf(each)) : batch.requests.toReversed(), ports);
}
