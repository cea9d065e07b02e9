import type { Random } from "@bft/basics/random";
import { invariant, sum } from "@bft/core";
import type { Tuning } from "../tuning/table.ts";
import type { Traits } from "./rarities.ts";

/** The same for similar snapshots. */
type Cell = number | string;

/**
 * Where a snapshot belongs. `depth` counts its views. Snapshots with the same `name` share the time of their
 * `weight`.
 */
export type Score = Readonly<{ depth: number; cell: Cell; name: string; weight: number; traits?: Traits }>;

export interface Entry<T> {
  readonly cell: Cell;
  item: T;
  readonly depth: number;
  tries: number;
}

interface Group<T> {
  readonly weight: number;
  readonly cells: Map<Cell, Entry<T>>;
  /** The entries by their depth. */
  readonly buckets: Map<number, Entry<T>[]>;
  /** The depths that have a bucket, in ascending order. */
  depths: readonly number[];
  /** Its tries since one of them has last led to a better group. */
  fruitless: number;
  tries: number;
}

/**
 * A group deserves less time if it takes many views to reach. If it has had less than it deserves, it catches up, so a
 * group that is found late gets most of the next tries.
 */
function urgencyOf(
  { weight, depths, tries, fruitless }: Group<unknown>,
  { depthOffset, triesAtFirst, patience }: Tuning["archive"],
): number {
  // A high score can be a dead end. So its advantage fades if many tries have led to no better group.
  const share = weight ** (patience / (patience + fruitless)) / (depthOffset + (depths[0] ?? 0)) ** 2;
  return share ** 2 / (tries + triesAtFirst);
}

/**
 * The snapshots from which the search can go on: one for each cell of similar ones. Groups share the time, however
 * many cells they have, so a rare kind of snapshot is tried as often as a common one.
 */
export class Archive<T> {
  /** How often a new group has outweighed all others. The first few groups don't count, because they always do. */
  records = 0;
  #highest = 1;
  readonly #groups = new Map<string, Group<T>>();
  readonly #random: Random;
  readonly #tuning: Tuning["archive"];
  /** The group of the latest try. */
  #latest: Group<T> | null = null;

  constructor(random: Random, { archive }: Tuning) {
    this.#random = random;
    this.#tuning = archive;
  }

  get groups(): number {
    return this.#groups.size;
  }

  /** Returns whether the cell is new. */
  add(item: T, { depth, cell, name, weight }: Score): boolean {
    invariant(weight > 0 && Number.isFinite(weight) && depth >= 0, "each state in the archive can be picked");
    const group = this.#groups.get(name) ?? this.#newGroup(name, weight);
    const known = group.cells.get(cell);
    const { replace, bucketMax } = this.#tuning;
    if (known?.depth === depth && this.#random.chance(replace)) known.item = item;
    if (known !== undefined && known.depth <= depth) return false;
    const entry = { cell, item, depth, tries: 0 };
    const bucket = group.buckets.get(depth) ?? [];
    if (bucket.length === 0) {
      group.buckets.set(depth, bucket);
      group.depths = [...group.buckets.keys()].sort((a, b) => a - b);
    }
    const place = bucket.length < bucketMax ? bucket.length : this.#random.below(bucketMax);
    const replaced = bucket[place];
    if (replaced !== undefined && group.cells.get(replaced.cell) === replaced) group.cells.delete(replaced.cell);
    bucket[place] = entry;
    group.cells.set(cell, entry);
    return known === undefined;
  }

  #newGroup(name: string, weight: number): Group<T> {
    const group = { weight, cells: new Map(), buckets: new Map(), depths: [], tries: 0, fruitless: 0 };
    if (this.#latest !== null && weight > this.#latest.weight) this.#latest.fruitless = 0;
    if (weight > this.#highest && this.#groups.size >= this.#tuning.groupsAtFirst) this.records += 1;
    this.#highest = Math.max(this.#highest, weight);
    this.#groups.set(name, group);
    return group;
  }

  /** Prefers snapshots after few views, which makes findings short, and those that have had few tries. */
  pick(): T | null {
    const random = this.#random;
    const group = pickWeighted(random, [...this.#groups.values()], (each) => urgencyOf(each, this.#tuning));
    if (group === undefined) return null;
    group.tries += 1;
    group.fruitless += 1;
    this.#latest = group;
    const { buckets, depths } = group;
    const depth = depths.find(() => !random.chance(this.#tuning.deeper)) ?? (depths[0] as number);
    return lessTried(random, buckets.get(depth) as Entry<T>[]).item;
  }
}

export function pickWeighted<T>(random: Random, items: readonly T[], weightOf: (item: T) => number): T | undefined {
  let rest = random.next() * sum(items, weightOf);
  for (const item of items) {
    rest -= weightOf(item);
    if (rest <= 0) return item;
  }
  return items.at(-1);
}

/** Of two random entries, takes the one with fewer tries, and counts this try. */
export function lessTried<T>(random: Random, entries: readonly Entry<T>[]): Entry<T> {
  const [one, other] = [random.pick(entries), random.pick(entries)];
  const entry = one.tries <= other.tries ? one : other;
  entry.tries += 1;
  return entry;
}
