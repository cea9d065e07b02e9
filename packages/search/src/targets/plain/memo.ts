import { getOrCreate } from "@bft/core";
import { isPlain, textOf } from "./envelopes.ts";

interface Branch<Result> {
  readonly next: Map<unknown, Branch<Result>>;
  result?: Result;
}

const newBranch = <Result>(): Branch<Result> => ({ next: new Map() });
const [LIST, RECORD, PART, END] = [Symbol("list"), Symbol("record"), Symbol("part"), Symbol("end")];

/**
 * Remembers a result for all values with the same `textOf`. It is a trie of their parts, because building that text
 * for each call of `hash()` took a tenth of the search of a chained protocol.
 */
export class Memo<Result> {
  readonly #root = newBranch<Result>();

  get(value: unknown, compute: () => Result): Result {
    const branch = branchFor(this.#root, value);
    branch.result ??= compute();
    return branch.result;
  }
}

function branchFor<Result>(from: Branch<Result>, value: unknown): Branch<Result> {
  if (typeof value !== "object" || value === null) return after(from, value);
  if (!isPlain(value)) return after(after(from, PART), textOf(value));
  let branch = after(from, Array.isArray(value) ? LIST : RECORD);
  for (const field in value) branch = branchFor(after(branch, field), value[field]);
  return after(branch, END);
}

function after<Result>({ next }: Branch<Result>, key: unknown): Branch<Result> {
  return getOrCreate(next, key, newBranch<Result>);
}
