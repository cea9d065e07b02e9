import type { Retained } from "@bft/core";
import type { ClusterFacts } from "../checkers/checker.ts";
import { leaderCompleteness, logMatching, majority, oneLeader, oneValue, promises } from "../checkers/crash-tolerant.ts";
import { evidence } from "../checkers/evidence.ts";
import { lostDisk } from "../checkers/lost-disk.ts";
import type { ProtocolChecks } from "./protocol-checks.ts";

export const CRASH_TOLERANT_CHECKS: ProtocolChecks = {
  checkers: [oneLeader, lostDisk, promises, oneValue, evidence, logMatching, leaderCompleteness, majority],
  bounds: crashBounds,
};

export function crashBounds({ replicas, clients, checkpointInterval, clientWindow }: ClusterFacts, leadersMax: number): Retained {
  // A replica keeps 16 checkpoint intervals before its snapshot, to help replicas that are behind (KEPT in
  // crash-tolerant/state.ts).
  // After the snapshot, a Raft follower accepts 8 intervals, and one no-op per leader, up to 1,024
  // (raft/replication.ts).
  const slots = 24 * checkpointInterval + Math.min(leadersMax, 1_024);
  return {
    slots,
    votes: replicas * slots,
    requests: (clients * clientWindow + replicas) * replicas,
    // A replica keeps extra batches while another replica fetches a snapshot from it (KEPT_AFTER_FETCH).
    batches: slots + 512 * checkpointInterval,
    viewChanges: replicas,
    checkpointVotes: 0,
    // This includes the snapshots that a replica is sending or receiving.
    snapshots: 2 + replicas,
  };
}
