import { range } from "@bft/core";
import type { Score } from "../../driver/archive.js";
import type { Tuning } from "../../tuning/table.js";
import type { DagCluster } from "./cluster.js";

/** A fork needs a replica that commits a leader, and another one that decides about it later, and in another way. */
export function forkScoreOf(
  { correct, round, liars, outcast, excusedRound }: DagCluster,
  weights: Tuning["dag"]["score"],
): Omit<Score, "cell"> {
  const committed = correct.map(({ dag }) => dag.committed);
  const most = Math.max(...committed);
  // A replica that has only slept has not decided in another way.
  const behind = correct.filter(({ dag }) => dag.committed < most).map(({ dag }) => dag.top - dag.committed);
  const undecided = Math.min(weights.undecidedMax, behind.length > 0 ? Math.max(...behind) : round - most);
  // Such a block can pass by the leader before it. That matters while one replica can still commit that leader alone.
  const isExcused = excusedRound > Math.min(...committed) + 1 && (excusedRound === round || most === excusedRound - 1);
  const weight = (isExcused ? weights.excused : 1) * (1 + undecided) * (behind.length > 0 ? weights.loneCommit : 1);
  // Rare situations get a group of their own: a lone commit that has skipped a leader, and a liar as a later leader.
  const hasSkipped = correct.some(({ state }) => state.skipped > Math.min(...committed));
  const liarsTurn = range(weights.leadersAhead, most + 1).findIndex((each) => liars.includes(correct[0]?.leaderOf(each) ?? -1));
  const isAlone = behind.length > correct.length / 2;
  return {
    depth: round,
    name: `${outcast === null} ${isExcused} ${behind.length} ${undecided} ${isAlone && [hasSkipped, liarsTurn]}`,
    weight,
  };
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
