import { Random } from "@bft/basics/random";
import { getOrCreate, mapFields } from "@bft/core";
import { IDEAS, type Idea } from "./ideas.ts";
import { changed, drawn } from "./rates.ts";
import { type Changes, TABLE, type Tuning } from "./table.ts";

/** Runs share this many sets of rates, because the archive keeps thousands of runs. */
export const SWARM_SIZE = 64;

const USUAL: Changes = {};

/** The sets of rates of one search (swarm testing, Groce et al., ISSTA '12). */
export class Swarm {
  /** For the numbers that are the same in all runs. */
  readonly common: Tuning;
  readonly #seed: number;
  readonly #without: readonly Idea[];
  readonly #styles = new Map<Changes, { readonly table: typeof TABLE; readonly members: Tuning[] }>();

  constructor(seed: number, withoutIdeas: readonly Idea[] = []) {
    this.#seed = seed;
    this.#without = withoutIdeas;
    this.common = this.tuningOf(0);
  }

  /** @param style other numbers for some views (styles.ts). They can't switch an idea on again. */
  tuningOf(member: number, style = USUAL): Tuning {
    const { table, members } = getOrCreate(this.#styles, style, () => ({ table: this.#tableFor(style), members: [] }));
    members[member] ??= this.#draw(table, member);
    return members[member];
  }

  #tableFor(style: Changes): typeof TABLE {
    return this.#without.reduce((table, idea) => changed(table, IDEAS[idea]), changed(TABLE, style));
  }

  /**
   * Each rate is drawn by its name, so a style, a switch or a new rate leaves the others as they are. A target reads
   * only a few groups of the table, so each group is drawn when it is first read.
   */
  #draw(table: typeof TABLE, member: number): Tuning {
    const isFixed = this.#without.includes("drawn-rates");
    const groups = mapFields<unknown, PropertyDescriptor>(table, (rates, group) => {
      const place = (name: string) => (isFixed ? 0.5 : new Random(this.#seed, `${member}.${group}${name}`).next());
      const get = () => Object.defineProperty(tuning, group, { value: drawn(rates, place) })[group as keyof Tuning];
      return { get, enumerable: true, configurable: true };
    });
    const tuning = Object.defineProperties({}, groups) as Tuning;
    return tuning;
  }
}
