import type { Random } from "@bft/basics/random";
import type { Tuning } from "../tuning/table.ts";
import { type Entry, lessTried } from "./archive.ts";

/** Timely runs that have not decided yet, by the number of correct leaders that have failed in them. */
export class Stalls<T> {
  /** How often a run has been longer than all before it. */
  records = 0;
  /** The different runs in which a correct leader has failed. */
  kinds = 0;
  readonly #levels: Entry<T>[][] = [];
  readonly #random: Random;
  readonly #tuning: Tuning;
  readonly #burstLength: number;
  #burst = 0;

  constructor(random: Random, tuning: Tuning, burstLength = 0) {
    this.#burstLength = burstLength;
    this.#random = random;
    this.#tuning = tuning;
  }

  add(item: T, depth: number, cell: number): void {
    const { bucketMax, replace } = this.#tuning.archive;
    if (depth >= Math.max(2, this.#levels.length)) {
      this.records += 1;
      this.#burst = this.#burstLength;
    }
    while (this.#levels.length <= depth) this.#levels.push([]);
    const level = this.#levels[depth] as Entry<T>[];
    const known = level.find((entry) => entry.cell === cell);
    if (known === undefined) {
      if (depth > 0 && level.length < bucketMax) this.kinds += 1;
      const place = level.length < bucketMax ? level.length : this.#random.below(bucketMax);
      level[place] = { cell, item, depth, tries: 0 };
    } else if (this.#random.chance(replace)) known.item = item;
  }

  /** One of the longest runs, if they are new. */
  promising(): T | null {
    if (this.#burst === 0) return null;
    this.#burst -= 1;
    const { longest } = this.#tuning.stalls;
    const level = this.#levels.findLast(({ length }) => length > 0 && this.#random.chance(longest));
    return level === undefined ? null : lessTried(this.#random, level).item;
  }

  /** Prefers the longest runs. Null if a new run should begin. */
  pick(): T | null {
    const random = this.#random;
    const { longest, newStall, triesMax } = this.#tuning.stalls;
    const levels = this.#levels.filter(({ length }) => length > 0);
    const hasBegun = levels.some((level) => level !== this.#levels[0]);
    const level = random.pick(random.chance(longest) ? levels.slice(-2) : levels);
    if (level === undefined || random.chance(hasBegun ? newStall.later : newStall.atFirst)) return null;
    const entry = lessTried(random, level);
    if (entry.tries >= triesMax) level.splice(level.indexOf(entry), 1);
    return entry.item;
  }
}
