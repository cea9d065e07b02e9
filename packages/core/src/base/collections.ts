/** Like `Map.groupBy`, but its type says that no group is empty. */
export function groupBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, [Item, ...Item[]]> {
  const groups = new Map<Key, [Item, ...Item[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

export function getOrCreate<K, V>(map: { get(key: K): V | undefined; set(key: K, value: V): unknown }, key: K, make: () => V): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const value = make();
  map.set(key, value);
  return value;
}

export function range(count: number, first = 0): number[] {
  // `Array.from` is far slower, and the searches call this in their inner loops.
  const numbers: number[] = [];
  for (let index = 0; index + 1 <= count; index++) numbers.push(first + index);
  return numbers;
}

export function without<T>(items: readonly T[], ...gone: readonly T[]): T[] {
  return items.filter((item) => !gone.includes(item));
}

export function ascending<T extends number>(numbers: Iterable<T>): T[] {
  return [...numbers].sort((a, b) => a - b);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function objectOf<T>(names: readonly string[], fieldOf: (name: string) => T): Record<string, T> {
  return Object.fromEntries(names.map((name) => [name, fieldOf(name)]));
}

export function mapFields<T, U>(object: Readonly<Record<string, T>>, change: (value: T, name: string) => U): Record<string, U> {
  // The copy has each field as its own, so an assignment to `__proto__` can't reach the prototype.
  const changed: Record<string, unknown> = { ...object };
  for (const name of Object.keys(object)) changed[name] = change(object[name] as T, name);
  return changed as Record<string, U>;
}

export function sameItems<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((each, index) => each === b[index]));
}

export function truthy<Item>(items: readonly (Item | false | null | undefined | "")[]): Item[] {
  return items.filter(Boolean) as Item[];
}

export function runsOf<Item>(items: readonly Item[], continues: (run: [Item, ...Item[]], item: Item) => boolean) {
  const runs: [Item, ...Item[]][] = [];
  for (const item of items) {
    const last = runs.at(-1);
    if (last !== undefined && continues(last, item)) last.push(item);
    else runs.push([item]);
  }
  return runs;
}

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value));
}

export function median(values: readonly number[]): number | null {
  const sorted = ascending(values);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return low === undefined || high === undefined ? null : (low + high) / 2;
}

/** Uses the nearest-rank method. */
export function quantile(values: readonly number[], share: number): number | null {
  return ascending(values)[Math.max(0, Math.ceil(share * values.length) - 1)] ?? null;
}

export function distinct<T>(items: Iterable<T>): T[] {
  return [...new Set(items)];
}

export function sum<Item>(items: Iterable<Item>, of: (item: Item) => number): number {
  let total = 0;
  for (const item of items) total += of(item);
  return total;
}

/** `dropped` is the highest key that the map has dropped. */
export class LatestMap<K extends number | string, V> extends Map<K, V> {
  dropped: K | null = null;
  readonly #max: number;
  readonly #kept: number;

  /** If the map exceeds `max` entries, it keeps the latest `kept`. Dropping many at once is much faster. */
  constructor(max: number, kept = max) {
    super();
    this.#max = max;
    this.#kept = kept;
  }

  /** An entry that is set again counts as the newest. */
  override set(key: K, value: V): this {
    this.delete(key);
    super.set(key, value);
    if (this.size <= this.#max) return this;
    for (const oldest of this.keys()) {
      if (this.size <= this.#kept) break;
      this.delete(oldest);
      if (this.dropped === null || oldest > this.dropped) this.dropped = oldest;
    }
    return this;
  }
}

export type ByKind<T extends { readonly kind: string }, Others extends unknown[] = [], Result = string> = {
  readonly [K in T["kind"]]: (
    one: T extends { readonly kind: infer Kinds } ? (K extends Kinds ? T : never) : never,
    ...others: Others
  ) => Result;
};

export function byKind<T extends { readonly kind: string }, Others extends unknown[], Result>(
  functions: ByKind<T, Others, Result>,
  one: T,
  ...others: Others
): Result {
  return (functions[one.kind as T["kind"]] as (one: T, ...others: Others) => Result)(one, ...others);
}
