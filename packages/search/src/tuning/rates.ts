import { mapFields } from "@bft/core";

/**
 * A probability that each run draws from a range, as in TigerBeetle's simulator. No single value suits all flaws, and
 * a range claims no more than we know.
 */
export class Rate {
  readonly min: number;
  readonly max: number;

  constructor(min: number, max: number) {
    this.min = min;
    this.max = max;
  }
}

/** For a move that costs much time, or spoils most runs. */
export const RARE = new Rate(0, 0.1);
/** For a move that gets in the way of others. */
export const LOW = new Rate(0, 0.4);
/** For a choice about which we know nothing. Use this unless there is a reason. */
export const ANY = new Rate(0, 1);
/** For a move that a long run needs in view after view. */
export const HIGH = new Rate(0.6, 1);

/** A table with a number in place of each rate. */
export type Drawn<T> = T extends Rate ? number : T extends object ? { readonly [Name in keyof T]: Drawn<T[Name]> } : T;

/** Some entries that replace those of a table. A list is replaced as a whole. */
export type Changed<T> = T extends Rate | number
  ? Rate | number
  : T extends readonly (infer Item)[]
    ? readonly Changed<Item>[]
    : T extends object
      ? { readonly [Name in keyof T]?: Changed<T[Name]> }
      : T;

function isGroup(entry: unknown): entry is Readonly<Record<string, unknown>> {
  return typeof entry === "object" && entry !== null && !Array.isArray(entry) && !(entry instanceof Rate);
}

/** @param place gives a place within a range, from 0 to 1, for a name such as `.network.delay` */
export function drawn<T>(table: T, place: (name: string) => number): Drawn<T> {
  function draw(entry: unknown, name: string): unknown {
    if (entry instanceof Rate) return entry.min + place(name) * (entry.max - entry.min);
    if (Array.isArray(entry)) return entry.map((item, index) => draw(item, `${name}.${index}`));
    return isGroup(entry) ? mapFields(entry, (part, field) => draw(part, `${name}.${field}`)) : entry;
  }
  return draw(table, "") as Drawn<T>;
}

export function changed<T>(table: T, changes: Changed<T>): T {
  function merge(entry: unknown, change: unknown): unknown {
    return isGroup(entry) && isGroup(change) ? mapFields(entry, (part, name) => merge(part, change[name])) : (change ?? entry);
  }
  return merge(table, changes) as T;
}
