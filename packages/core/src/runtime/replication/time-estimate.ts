import { ascending } from "../../base/collections.ts";
import type { QuorumSystem } from "../../base/quorum.ts";
import { agreedTime } from "./agreed-time.ts";

/** Clocks that are this close count as showing the same time. */
const CLOSE_MS = 1_000;

/**
 * The cluster's time, from the `times` that some of its replicas have reported. Null if they don't settle it.
 * One clock never decides, unless the cluster tolerates no faults at all.
 * @param stakes the stake behind each of the `times`
 */
export function estimatedTime(
  times: readonly number[],
  { faults, quorum, weakQuorum }: QuorumSystem,
  stakes?: readonly number[],
): number | null {
  const agreed = agreedTime(times, faults, stakes);
  if (agreed !== null || weakQuorum > 1) return agreed;
  // Raft and Multi-Paxos keep working with f+1 replicas. Those are too few to outvote a wrong clock, so they must
  // agree.
  const sorted = ascending(times);
  for (const [index, low] of sorted.entries()) {
    const high = sorted[index + quorum - 1];
    if (high !== undefined && high - low <= CLOSE_MS) return (low + high) / 2;
  }
  return null;
}
