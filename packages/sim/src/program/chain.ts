import { getOrCreate } from "@bft/core";
import type { Violation } from "@bft/observe";
import { blocksIn } from "./invention.ts";
import type { Json } from "./lines.ts";

/**
 * The parents that a program's messages report for its blocks (docs/engines/adapters.md).
 * Replicas can agree on each height, and still decide blocks that form no chain. That is judged at the end of a run, so
 * that a fork, which often begins this way, is reported as a fork.
 */
export class ReportedChain {
  /** A liar can name one block with several parents. */
  readonly #parents = new Map<string, Set<string>>();

  note(body: Json): void {
    const { vote, parent } = blocksIn(body);
    if (vote !== undefined && parent !== undefined) getOrCreate(this.#parents, vote, () => new Set()).add(parent);
  }

  /** The first decided block that doesn't extend the one before. A value that nobody has proposed is no block. */
  breach(
    decided: ReadonlyMap<number, Readonly<{ decision: { value: string }; times: ReadonlyMap<number, number> }>>,
  ): Violation | null {
    for (const [height, { decision, times }] of decided) {
      const previous = decided.get(height - 1)?.decision.value ?? "";
      const parents = this.#parents.get(decision.value);
      if (parents === undefined || !this.#parents.has(previous) || parents.has(previous)) continue;
      const [[replica, at] = [0, 0]] = times;
      const block = `the block ${short(decision.value)} at height ${height}, whose parent is ${short([...parents][0] ?? "")}`;
      const what = `replica ${replica} decided ${block}, but the block at height ${height - 1} is ${short(previous)}.`;
      return { checker: "chain", at, what, replicas: [replica], seq: null, height };
    }
    return null;
  }
}

function short(value: string): string {
  return value.length > 16 ? `${value.slice(0, 16)}…` : value;
}
