// The two branches of a fork in a program with chained blocks. Its memory is hidden, so they are read from the `vote`,
// `parent` and `certifies` of its messages. If those lead to no common ancestor, the fork gets the ordinary report.
import { distinct, groupBy, truthy } from "@bft/core";
import { harmOf } from "@bft/observe";
import type { Letter, RecordedExecution } from "./notes.ts";
import type { TraceSlice } from "./trace-slice.ts";

/** `letter` is its proposal. */
export type ProposedBlock = Readonly<{ hash: string; parent: string; round: number; letter: Letter }>;

export interface ChainBranch {
  /** The first decision for this branch at the height of the fork. */
  readonly decision: RecordedExecution;
  /** From the child of the common ancestor to the block on which that decision has followed. */
  readonly blocks: readonly ProposedBlock[];
}

export interface ForkedChain {
  readonly ancestor: string;
  /** Lacks the genesis block, which nobody proposes. */
  readonly proposed: ReadonlyMap<string, ProposedBlock>;
  /** In the order of their decisions. */
  readonly branches: readonly ChainBranch[];
}

export function forkedChainOf(slice: TraceSlice): ForkedChain | null {
  if (harmOf(slice.violation.checker) !== "fork") return null;
  const proposed = proposalsIn(slice);
  const decisions = [...groupBy(slice.executions, ({ digest }) => digest).values()].slice(0, 2).map(([first]) => first);
  const [one = [], other = []] = decisions.map(({ digest }) => lineageOf(proposed, digest));
  const ancestor = one.find((hash) => other.includes(hash));
  if (ancestor === undefined || decisions.some(({ digest }) => digest === ancestor)) return null;
  const branches = decisions.map((decision) => {
    const lineage = lineageOf(proposed, tipOf(slice, proposed, decision));
    const hashes = lineage.slice(0, lineage.indexOf(ancestor)).reverse();
    return { decision, blocks: hashes.flatMap((hash) => proposed.get(hash) ?? []) };
  });
  return { ancestor, proposed, branches };
}

function proposalsIn({ letters }: TraceSlice): ForkedChain["proposed"] {
  const all = letters.flatMap((letter) => {
    const { vote: hash, parent } = letter.program?.blocks ?? {};
    return hash === undefined || parent === undefined ? [] : { hash, parent, round: letter.program?.round ?? 0, letter };
  });
  // A lie that leaves the block as it is comes just before the truth, in the same step.
  const originalOf = (versions: readonly [ProposedBlock, ...ProposedBlock[]]) =>
    versions.find(({ letter }) => letter.isHonest && letter.tick === versions[0].letter.tick) ?? versions[0];
  return new Map([...groupBy(all, ({ hash }) => hash)].map(([hash, versions]) => [hash, originalOf(versions)]));
}

/** The block, and then its ancestors. A liar's parents can form a circle. */
function lineageOf(proposed: ForkedChain["proposed"], hash: string): readonly string[] {
  const lineage = new Set([hash]);
  for (const each of lineage) lineage.add(proposed.get(each)?.parent ?? each);
  return [...lineage];
}

/** The descendant that the deciding input names, or else the furthest one of which the replica has heard. */
function tipOf({ letters }: TraceSlice, proposed: ForkedChain["proposed"], decision: RecordedExecution): string {
  const { replica, tick, digest, reaction } = decision;
  const depthOf = (hash: string) => lineageOf(proposed, hash).indexOf(digest);
  const furthestIn = (some: readonly Letter[]) => {
    const named = distinct(some.flatMap(({ program }) => truthy([program?.blocks.vote, program?.blocks.certifies])));
    return named.filter((hash) => depthOf(hash) > 0).sort((a, b) => depthOf(b) - depthOf(a))[0];
  };
  const known = letters.filter((each) => (each.from === replica ? each.tick : (each.taken.get(replica) ?? tick + 1)) <= tick);
  return furthestIn(letters.filter((each) => each === reaction?.cause)) ?? furthestIn(known) ?? digest;
}
