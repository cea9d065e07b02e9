import { getOrCreate, MerkleStore, type OperationResult, sameResults, succeeded } from "@bft/core";
import type { Budget } from "../budget.ts";
import { type Exchange, type Fact, factName, type ServiceFacts, usesIn } from "../facts.ts";
import type { History, HistoryOperation } from "../history.ts";
import type { Model, State } from "../model.ts";
import { NIL } from "../notation/values.ts";

/** What a call does to one register. Keys and values are texts from `ednText`. */
export type Access = { readonly key: string } & Readonly<
  { kind: "read" } | { kind: "write" | "append"; value: string } | { kind: "cas"; expected: string; value: string }
>;

/** Finds an access by its text in `HistoryOperation.operations`. */
export type AccessOf = (operation: string) => Access;

/** The result of every access that changes a register. A read has the value as its result. */
export const DONE = succeeded(":ok");
const REFUSED = succeeded(":fail");

/** Stands for every text with which no text that a call has seen begins. It is not valid EDN. */
const UNSEEN = "a text that no call has read";

/**
 * Registers that all begin with the value `initial`. Unlike the service kv, they have no limits, and can hold nil.
 * Ten concurrent appends can give millions of texts, which the search would tell apart. So `step` keeps only the texts
 * that can still become one of those in `seen`, which are sorted.
 */
export function registersOf(accessOf: AccessOf, initial: string, seen: readonly string[], budget: Budget): Model {
  const store = new MerkleStore();

  function carryOut(access: Access, isExact: boolean): OperationResult {
    const before = store.get(access.key) ?? initial;
    if (access.kind === "read") return succeeded(before);
    if (access.kind === "cas" && before !== access.expected) return REFUSED;
    const after = access.kind === "append" ? appended(before, access.value, isExact) : access.value;
    if (after === initial) store.delete(access.key);
    else store.put(access.key, after);
    return DONE;
  }

  /** Strings have their quotes. */
  function appended(before: string, more: string, isExact: boolean): string {
    if (before !== NIL && !before.startsWith('"')) return UNSEEN;
    const after = before === NIL ? more : before.slice(0, -1) + more.slice(1);
    return isExact || beginsOneOf(seen, after.slice(0, -1)) ? after : UNSEEN;
  }

  function run(before: State, { operations }: Pick<HistoryOperation, "operations">, isExact: boolean) {
    budget.spend(operations.length);
    store.restore(before);
    const results = operations.map((operation) => carryOut(accessOf(operation), isExact));
    return { state: store.snapshot(), results };
  }

  return {
    initial: null,
    run: (before, request) => run(before, request, true),
    step(before, request) {
      const { state, results } = run(before, request, false);
      return request.results === null || sameResults(results, request.results) ? state : "illegal";
    },
    valueAt(state, key) {
      store.restore(state);
      return store.get(key) ?? null;
    },
    replay: (requests) => requests.reduce<State>((state, request) => run(state, request, true).state, null),
  };
}

/** A binary search: the texts with a beginning follow right after it. */
function beginsOneOf(sorted: readonly string[], beginning: string): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as string) < beginning) low = middle + 1;
    else high = middle;
  }
  return sorted[low]?.startsWith(beginning) === true;
}

export function factsOfRegisters(accessOf: AccessOf, initial: string): ServiceFacts {
  const exchanges = new WeakMap<HistoryOperation, Exchange | null>();
  const exchange = (request: HistoryOperation) => getOrCreate(exchanges, request, () => exchangeOf(request));
  // The state lacks the keys that have their initial value, so null stands for that value.
  const factOf = (key: string, value: string): Fact => ({ key, value: value === initial ? null : value });

  function exchangeOf({ operations, results }: HistoryOperation): Exchange | null {
    const found: Record<"needs" | "uses" | "leaves", Fact[]> = { needs: [], uses: [], leaves: [] };
    const met = new Set<string>();
    for (const [index, access] of operations.map(accessOf).entries()) {
      if (access.kind === "append") return null;
      const { key } = access;
      const seen = access.kind === "read" ? results?.[index]?.value : access.kind === "cas" ? access.expected : null;
      if (typeof seen === "string") found.uses.push(factOf(key, seen));
      if (typeof seen === "string" && results !== null && !met.has(key)) found.needs.push(factOf(key, seen));
      if (access.kind !== "read") found.leaves.push(factOf(key, access.value));
      met.add(key);
    }
    return { ...found, usesValuesOf: [], usesEverything: false };
  }

  /** A value doesn't matter if no request reads or compares it. So all writes of such values become the same write. */
  function alike(history: History): History {
    const used = usesIn(history.map(exchange));
    if (used.everything) return history;
    const first = new Map<string, string>();
    const rewritten = (operation: string) => {
      const access = accessOf(operation);
      const isUnseen = access.kind === "write" && !used.facts.has(factName(factOf(access.key, access.value)));
      return isUnseen ? getOrCreate(first, access.key, () => operation) : operation;
    };
    return history.map((request) => ({ ...request, operations: request.operations.map(rewritten) }));
  }

  return {
    anonymous: true,
    touches: (operation) => ({ keys: [accessOf(operation).key] }),
    changesNothing: (operation) => accessOf(operation).kind === "read",
    exchange,
    alike,
  };
}
