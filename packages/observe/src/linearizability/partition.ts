import { distinct, groupBy } from "@bft/core";
import { type ServiceFacts, together } from "./facts.ts";
import { clipped, type History, type HistoryOperation } from "./history.ts";

/**
 * Requests that have to be ordered together.
 * A history is linearizable if and only if all its parts are (Herlihy & Wing '90).
 */
export interface Part {
  readonly name: string;
  readonly operations: History;
}

/** Smallest first. */
export function partsOf(history: History, facts: ServiceFacts): readonly Part[] {
  const touched = history.map((request) => touchedBy(request, facts)).filter((each) => each !== null);
  if (touched.length < history.length) return [{ name: "everything", operations: history }];
  const prefixes = new Set(touched.flatMap((each) => each.prefixes));
  const keys = touched.map((each) => [...each.keys, ...each.prefixes]);
  const links = [...keys];
  // Sorting puts each prefix right before the keys that begin with it.
  const sorted = distinct(keys.flat()).sort();
  let prefix: string | null = null;
  for (const key of sorted)
    if (prefix !== null && key.startsWith(prefix)) links.push([prefix, key]);
    else prefix = prefixes.has(key) ? key : null;

  const groupOf = groupsOf(links);
  const keysIn = groupBy(sorted, groupOf);
  const parts = groupBy(history.keys(), (i) => groupOf(keys[i]?.[0]));
  return [...parts]
    .map(([group, all]) => ({ name: nameOfKeys(keysIn.get(group)), operations: all.map((i) => history[i] as HistoryOperation) }))
    .sort((a, b) => a.operations.length - b.operations.length);
}

function nameOfKeys(keys: readonly string[] = []): string {
  if (keys.length === 0) return "no key";
  // A single register needs no name.
  if (keys.length === 1 && keys[0] === "") return "everything";
  const shown = keys.slice(0, 3).map((key) => clipped(key, 40) || '""');
  const more = keys.length > 3 ? ` and ${keys.length - 3} more` : "";
  return `${keys.length === 1 ? "key" : "keys"} ${shown.join(", ")}${more}`;
}

function touchedBy({ operations }: HistoryOperation, facts: ServiceFacts) {
  const touches = operations.map((operation) => facts.touches(operation)).filter((each) => each !== null);
  return touches.length < operations.length ? null : together(touches);
}

/**
 * A pending request can affect an answer only if both requests touch the same group of keys.
 * The returned function names the groups that a request touches. Null means any key.
 */
export function groupsBy(pending: History, facts: ServiceFacts): (request: HistoryOperation) => readonly string[] | null {
  const keysOf = (request: HistoryOperation) => {
    const touched = touchedBy(request, facts);
    return touched === null || touched.prefixes.length > 0 ? null : touched.keys;
  };
  const known = pending.map(keysOf).filter((keys) => keys !== null);
  if (known.length < pending.length) return () => null;
  const groupOf = groupsOf(known);
  return (request) => keysOf(request)?.flatMap((key) => groupOf(key) ?? []) ?? null;
}

/** Union-find: the keys of each list belong to one group. */
function groupsOf(lists: readonly (readonly string[])[]) {
  const parents = new Map<string | undefined, string>();
  for (const keys of lists) for (const key of keys) parents.set(groupOf(key) ?? key, groupOf(keys[0]) ?? key);
  return groupOf;

  function groupOf(key: string | undefined): string | undefined {
    let at = key;
    for (;;) {
      const up = parents.get(at);
      if (up === undefined || up === at) return up;
      parents.set(at, parents.get(up) as string);
      at = up;
    }
  }
}
