import { capital, groupBy } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { type Claim, idsDo, type ReportNames } from "../names.ts";

/** A lock with which a replica enters a loop, and the view and tick in which it has set that. */
export type HeldLock = Readonly<{ replica: number; claim: Claim; setIn: number; tick: number }>;

/** A sentence has room for so many different locks. */
const LOCKS_MAX = 3;

/** The way into a loop, in the order of time: the locks from the faults, the end of the faults, and the later locks. */
export function wayInText(slice: TraceSlice, names: ReportNames, held: readonly HeldLock[]): string {
  const healed = slice.healed?.tick ?? 0;
  const early = held.filter(({ tick }) => tick <= healed);
  const late = held.filter(({ tick }) => tick > healed);
  const when = slice.hasViews ? ` in ${names.view(slice.viewAt(healed + 1))}` : "";
  const end = healed < slice.beginning ? `the faults end before ${names.seq()} begins` : `the faults end${when}`;
  const sentences = early.length > 0 ? [locksText(names, early), capital(end)] : [end];
  if (late.length > 0) sentences.push(`After that, ${locksText(names, late)}`);
  return `The way in: ${sentences.join(". ")}.`;
}

function locksText(names: ReportNames, held: readonly HeldLock[]): string {
  const inOrder = held.toSorted((a, b) => a.setIn - b.setIn);
  const groups = [...groupBy(inOrder, ({ claim }) => `${claim.name} to ${names.batch(claim)}`)].slice(0, LOCKS_MAX);
  const locks = groups.map(([text, some]) => {
    const [first, last] = [some[0].setIn, some.at(-1)?.setIn ?? 0];
    const replicas = some.map(({ replica }) => replica);
    return `${idsDo(replicas, "set")} ${text} ${first === last ? "in" : "by"} ${names.view(last)}`;
  });
  return locks.join("; ");
}
