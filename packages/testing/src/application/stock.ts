import type { Random } from "@bft/basics/random";
import { bytesOfOperation, sizeOfProposal } from "@bft/nodes/simulation";

const KEPT = { operations: 20_000, bytes: 4 << 20 };
/** The search for transactions that fill a block looks at so many of them, and at so many of their sums. */
const FILLING = { operations: 256, sums: 4_096 };

/** The bytes that a transaction takes of `max_tx_bytes`. */
export const sizeInBlock = (operation: string) => sizeOfProposal([bytesOfOperation(operation)]);

/**
 * The transactions that the load has given to a worker's chains. A command takes as long for one of them as the
 * simulation for many blocks, and all chains have the same genesis, so a crowded chain gets them once more.
 */
export class OperationStock {
  readonly #operations: string[] = [];
  /** Where each chain's transactions begin. Those of one client can depend on each other from there on. */
  readonly #starts = new Set<number>();
  #bytes = 0;

  /** Call this when a chain begins. It returns the transactions of the earlier chains, from one of these on. */
  forNewChain(random: Random): string[] {
    const operations = this.#operations;
    const start = this.#starts.size === 0 ? 0 : random.pick([...this.#starts]);
    this.#starts.add(operations.length);
    return [...operations.slice(start), ...operations.slice(0, start)];
  }

  add(operations: readonly string[]): void {
    for (const operation of operations) {
      if (this.#operations.length >= KEPT.operations || this.#bytes + operation.length > KEPT.bytes) return;
      this.#operations.push(operation);
      this.#bytes += operation.length;
    }
  }
}

/** Takes those transactions out of `waiting` that have exactly so many bytes, if some do. It prefers early ones. */
export function takeFilling(waiting: string[], bytes: number): readonly string[] {
  const sizes = waiting.slice(0, FILLING.operations).map(sizeInBlock);
  // By each sum that some transactions have, the last one of them.
  const lastFor = new Map([[0, -1]]);
  const descending = [0];
  for (const [index, size] of sizes.entries()) {
    if (lastFor.has(bytes)) break;
    const start = descending.findIndex((sum) => sum + size <= bytes);
    if (start < 0) continue;
    const fresh = descending.slice(start, start + FILLING.sums).filter((sum) => !lastFor.has(sum + size));
    for (const sum of fresh) {
      lastFor.set(sum + size, index);
      descending.push(sum + size);
    }
    if (fresh.length > 0) descending.sort((a, b) => b - a);
  }
  const filling: string[] = [];
  for (let sum = bytes, last = lastFor.get(sum) ?? -1; last >= 0; last = lastFor.get(sum) ?? -1) {
    filling.unshift(...waiting.splice(last, 1));
    sum -= sizes[last] ?? sum;
  }
  return filling;
}
