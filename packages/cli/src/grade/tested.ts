import { compact, counted } from "@bft/basics/format";
import { groupBy, listed, truthy } from "@bft/core";
import type { SimulationStats } from "@bft/sim";
import { familyOf, liesOffered, type ProgramProtocol, TWIN } from "@bft/sim/program";
import { type Line, span } from "../terminal/line.ts";

/** What a search has really tested in a program, so that "no violation" is not taken for more than it is. */
export class Tested {
  /** For each lie that was tried, the number of seeds in which it took effect. */
  readonly #seeds = new Map<string, number>();
  #heights = 0;

  add({ tested }: SimulationStats): void {
    for (const [name, lies] of groupBy(Object.entries(tested?.lies ?? {}), ([lie]) => familyOf(lie)))
      this.#seeds.set(name, (this.#seeds.get(name) ?? 0) + Number(lies.some(([, times]) => times > 0)));
    this.#heights += tested?.heights ?? 0;
  }

  toJSON() {
    return { lies: Object.fromEntries(this.#seeds), heights: this.#heights };
  }

  lines({ declared, core }: ProgramProtocol): readonly Line[] {
    if (!core.toleratesLies && this.#seeds.size === 0) return [];
    const offered = liesOffered(declared);
    const effective = [...this.#seeds].filter(([, seeds]) => seeds > 0).sort(([, a], [, b]) => b - a);
    const inVain = [...new Set([TWIN, ...offered, ...this.#seeds.keys()])].filter((name) => !this.#seeds.get(name));
    const unused = (wasTried: boolean, why: string) => {
      const names = inVain.filter((name) => this.#seeds.has(name) === wasTried);
      return names.length > 0 && `${names.length === 1 ? "the lie" : "the lies"} ${listed(names)}, which ${why}`;
    };
    const counts = effective.map(([name, seeds], index) => `${name} in ${index === 0 ? counted(seeds, "seed") : seeds}`);
    const gaps = truthy([
      unused(true, "never took effect"),
      unused(false, "no liar has tried"),
      declared === null && !this.#seeds.has(TWIN) && "for twins, add --set mode=twins",
      declared?.signs === true && offered.length === 0 && "false messages, because the program offers no lies",
      declared !== null && this.#heights === 0 && "forks with the same requests, because the program reported no decision",
      declared?.restarts === false && "restarts of correct replicas",
    ]);
    const compared = this.#heights === 0 ? "" : `; decisions compared at ${compact(this.#heights)} heights`;
    const lies = effective.length === 0 ? null : `lies that took effect: ${counts.join(", ")}`;
    return truthy([
      [lies === null ? span("no lie took effect", "warn") : span(lies), span(compared)],
      gaps.length > 0 && [span(`not tested: ${gaps.join("; ")}`, "warn")],
    ]);
  }
}
