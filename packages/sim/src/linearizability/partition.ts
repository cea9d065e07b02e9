import { distinct, getOrCreate } from "@bft/core";
import type { ServiceFacts, Touched } from "./facts.js";
import { clipped, type History, type HistoryOperation } from "./history.js";

/** Requests that have to be ordered together. A history is linearizable if and only if all its parts are (Herlihy & Wing '90). */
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
  const groups = new KeyGroups(keys);
  // Sorting puts each prefix right before the keys that begin with it.
  const sorted = distinct(keys.flat()).sort();
  let prefix: string | null = null;
  for (const key of sorted)
    if (prefix !== null && key.startsWith(prefix)) groups.join([prefix, key]);
    else prefix = prefixes.has(key) ? key : null;

  const parts = new Map<string | undefined, { readonly keys: string[]; readonly operations: HistoryOperation[] }>();
  for (const [i, request] of history.entries()) {
    const [key] = keys[i] ?? [];
    const group = key === undefined ? undefined : groups.of(key);
    getOrCreate(parts, group, () => ({ keys: [], operations: [] })).operations.push(request);
  }
  for (const key of sorted) parts.get(groups.of(key))?.keys.push(key);
  return [...parts.values()]
    .map((part) => ({ name: nameOfKeys(part.keys), operations: part.operations }))
    .sort((a, b) => a.operations.length - b.operations.length);
}

function nameOfKeys(keys: readonly string[]): string {
  if (keys.length === 0) return "no key";
  const shown = keys.slice(0, 3).map((key) => clipped(key, 40) || '""');
  const more = keys.length > 3 ? ` and ${keys.length - 3} more` : "";
  return `${keys.length === 1 ? "key" : "keys"} ${shown.join(", ")}${more}`;
}

function touchedBy({ operations }: HistoryOperation, facts: ServiceFacts): Touched | null {
  const touches = operations.map((operation) => facts.touches(operation)).filter((each) => each !== null);
  if (touches.length < operations.length) return null;
  return { keys: touches.flatMap(({ keys }) => keys), prefixes: touches.flatMap(({ prefixes }) => prefixes) };
}

/**
 * A pending request can affect an answer only if both requests touch the same group of keys. The returned function names the
 * groups that a request touches. Null means any key.
 */
export function groupsBy(pending: History, facts: ServiceFacts): (request: HistoryOperation) => readonly string[] | null {
  const keysOf = (request: HistoryOperation) => {
    const touched = touchedBy(request, facts);
    return touched === null || touched.prefixes.length > 0 ? null : touched.keys;
  };
  const known = pending.map(keysOf).filter((keys) => keys !== null);
  if (known.length < pending.length) return () => null;
  const groups = new KeyGroups(known);
  return (request) => keysOf(request)?.flatMap((key) => groups.of(key) ?? []) ?? null;
}

/** Union-find. */
class KeyGroups {
  readonly #parents = new Map<string, string>();

  constructor(groups: readonly (readonly string[])[]) {
    for (const keys of groups) this.join(keys);
  }

  join(keys: readonly string[]): void {
    for (const key of keys) this.#parents.set(this.of(key) ?? key, this.of(keys[0] as string) ?? key);
  }

  of(key: string): string | undefined {
    let at = key;
    for (;;) {
      const up = this.#parents.get(at);
      if (up === undefined || up === at) return up;
      this.#parents.set(at, this.#parents.get(up) as string);
      at = up;
    }
  }
}
