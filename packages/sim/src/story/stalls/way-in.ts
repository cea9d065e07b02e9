import { capital, groupBy, truthy } from "@bft/core";
import { type Claim, idsDo, type Names } from "../names.js";
import type { Plot } from "../plot.js";

/** A lock with which a replica enters a loop, and the view in which it has set that. */
export type Held = Readonly<{ replica: number; claim: Claim; setIn: number }>;

/** The sentence has room for so many different locks. */
const LOCKS_MAX = 3;

/** The way into a loop, in a few words: when the faults end, and where the locks come from. */
export function wayInText(plot: Plot, names: Names, held: readonly Held[]): string {
  const inOrder = held.toSorted((a, b) => a.setIn - b.setIn);
  const groups = [...groupBy(inOrder, ({ claim }) => `${claim.name} to ${names.batch(claim)}`)].slice(0, LOCKS_MAX);
  const locks = groups.map(([text, some]) => {
    const [first, last] = [some[0].setIn, some.at(-1)?.setIn ?? 0];
    const replicas = some.map(({ replica }) => replica);
    return `${idsDo(replicas, "set")} ${text} ${first === last ? "in" : "by"} ${names.view(last)}`;
  });
  const healed = plot.healed?.tick ?? 0;
  const end =
    healed < plot.beginning
      ? `the faults end before ${names.seq()} begins`
      : `the faults end in ${names.view(plot.viewAt(healed + 1))}`;
  return `The way in: ${truthy([locks.join("; "), locks.length > 0 ? capital(end) : end]).join(". ")}.`;
}
