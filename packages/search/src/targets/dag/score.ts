import type { Score } from "../../driver/archive.ts";
import type { Tuning } from "../../tuning/table.ts";
import type { DagCluster } from "./cluster.ts";

/** A fork needs a replica that commits a leader, and another one that decides about it later, and in another way. */
export function forkScoreOf({ correct, round }: DagCluster, weights: Tuning["dag"]["score"]): Omit<Score, "cell"> {
  const committed = correct.map(({ dag }) => dag.committed);
  const most = Math.max(...committed);
  // A replica that has only slept has not decided in another way.
  const behind = correct.filter(({ dag }) => dag.committed < most).map(({ dag }) => dag.top - dag.committed);
  const undecided = Math.min(weights.undecidedMax, behind.length > 0 ? Math.max(...behind) : round - most);
  const weight = (1 + undecided) * (behind.length > 0 ? weights.loneCommit : 1);
  return { depth: round, name: `${behind.length} ${undecided}`, weight };
}

/** Who links to whom in the rounds that are not committed, as a hash. */
export function fingerprintOf({ correct, liars }: DagCluster): number {
  let hash = liars[0] ?? -1;
  for (const { dag } of correct) {
    hash = Math.imul(hash, 31) + dag.committed;
    for (const { round, from, links } of dag.blocks.values()) {
      if (round <= dag.committed) continue;
      const shape = links.reduce((bits, link) => bits | (1 << link.from), 0) * 4099 + round * 67 + from;
      hash = (hash + Math.imul(shape, Math.imul(shape, 0x9e3779b1) >>> 7)) | 0;
    }
  }
  return hash;
}
