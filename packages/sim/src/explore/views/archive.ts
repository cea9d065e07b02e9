import { sum } from "@bft/core";
import type { Random } from "../../base/random.js";
import type { Situation } from "./scene.js";
import type { Tactic } from "./tactic.js";

/** The most situations of one group and depth. A new one then replaces an old one. */
const SHELF_MAX = 150;
/** The probability that the search passes over the situations of one depth, for deeper ones of the same group. */
const DEEPER = 0.45;

/** A situation, and the view that has led to it. */
export type Reached = Readonly<{ situation: Situation; from: Situation; tactic: Tactic }>;

interface Entry<T> {
  readonly cell: number;
  item: T;
  readonly depth: number;
  tries: number;
}

interface Group {
  readonly weight: number;
  readonly cells: Map<number, Entry<Reached>>;
  /** The entries by their depth. */
  readonly shelves: Map<number, Entry<Reached>[]>;
  /** The depths that have a shelf, in ascending order. */
  depths: readonly number[];
  tries: number;
}

/**
 * A group deserves less time if it takes many views to reach. If it has had less than it deserves, it catches up, so a
 * group that is found late gets most of the next tries.
 */
function urgencyOf({ weight, depths, tries }: Group): number {
  const share = weight / (2 + (depths[0] ?? 0)) ** 2;
  return share ** 2 / (tries + 10);
}

/**
 * The situations from which the search can go on: one for each cell (likeness.ts). Groups share the time, however many
 * cells they have, so a rare kind of situation is tried as often as a common one.
 */
export class Archive {
  readonly #groups = new Map<string, Group>();
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns whether the cell is new. */
  add(item: Reached, { name, weight }: Readonly<{ name: string; weight: number }>, cell: number): boolean {
    const depth = item.situation.trail?.depth ?? 0;
    const group = this.#groups.get(name) ?? this.#newGroup(name, weight);
    const known = group.cells.get(cell);
    // Situations of one cell differ in what the liars know, and in the messages on their way. So they take turns.
    if (known?.depth === depth && this.#random.chance(0.3)) known.item = item;
    if (known !== undefined && known.depth <= depth) return false;
    const entry = { cell, item, depth, tries: 0 };
    const shelf = group.shelves.get(depth) ?? [];
    if (shelf.length === 0) {
      group.shelves.set(depth, shelf);
      group.depths = [...group.shelves.keys()].sort((a, b) => a - b);
    }
    const place = shelf.length < SHELF_MAX ? shelf.length : this.#random.below(SHELF_MAX);
    const replaced = shelf[place];
    if (replaced !== undefined && group.cells.get(replaced.cell) === replaced) group.cells.delete(replaced.cell);
    shelf[place] = entry;
    group.cells.set(cell, entry);
    return known === undefined;
  }

  #newGroup(name: string, weight: number): Group {
    const group = { weight, cells: new Map(), shelves: new Map(), depths: [], tries: 0 };
    this.#groups.set(name, group);
    return group;
  }

  /** Prefers situations after few views, which makes findings short, and those that have had few tries. */
  pick(): Reached | null {
    const random = this.#random;
    const group = pickWeighted(random, [...this.#groups.values()], urgencyOf);
    if (group === undefined) return null;
    group.tries += 1;
    const { shelves, depths } = group;
    const depth = depths.find(() => !random.chance(DEEPER)) ?? (depths[0] as number);
    return lessTried(random, shelves.get(depth) as Entry<Reached>[]).item;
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
function lessTried<T>(random: Random, entries: readonly Entry<T>[]): Entry<T> {
  const [one, other] = [random.pick(entries), random.pick(entries)];
  const entry = one.tries <= other.tries ? one : other;
  entry.tries += 1;
  return entry;
}

/** A stall that has led nowhere in this many tries makes room for others. */
const TRIES_MAX = 200;

/** A run in which more correct leaders have failed than in any other gets this many tries at once. */
const HURRIED_TRIES = 100;

/** Timely runs that have not decided yet, by the number of correct leaders that have failed in them. */
export class Stalls {
  readonly #levels: Entry<Situation>[][] = [];
  readonly #random: Random;
  #hurried = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  add(situation: Situation, cell: number): void {
    const depth = situation.calm?.tactics.length ?? 0;
    if (depth >= Math.max(2, this.#levels.length)) this.#hurried = HURRIED_TRIES;
    while (this.#levels.length <= depth) this.#levels.push([]);
    const level = this.#levels[depth] as Entry<Situation>[];
    const known = level.find((entry) => entry.cell === cell);
    if (known === undefined) {
      const place = level.length < SHELF_MAX ? level.length : this.#random.below(SHELF_MAX);
      level[place] = { cell, item: situation, depth, tries: 0 };
    } else if (this.#random.chance(0.3)) known.item = situation;
  }

  /** One of the longest runs, if they are new. */
  promising(): Situation | null {
    if (this.#hurried === 0) return null;
    this.#hurried -= 1;
    // The latest view can have lost what keeps the stall going.
    const level = this.#levels.findLast(({ length }) => length > 0 && this.#random.chance(0.55));
    return level === undefined ? null : lessTried(this.#random, level).item;
  }

  /** Half of the time goes to the longest runs. Null if a new run should begin. */
  pick(): Situation | null {
    const random = this.#random;
    const levels = this.#levels.filter(({ length }) => length > 0);
    const hasBegun = levels.some((level) => level !== this.#levels[0]);
    const level = random.pick(random.chance(0.5) ? levels.slice(-2) : levels);
    if (level === undefined || random.chance(hasBegun ? 0.25 : 0.7)) return null;
    const entry = lessTried(random, level);
    if (entry.tries >= TRIES_MAX) level.splice(level.indexOf(entry), 1);
    return entry.item;
  }
}
