import { exact, timeSpan } from "@bft/basics/format";
import { poolDropsOf, RECENT_DROP_MS, type ReplicaStatus } from "@bft/replica";
import type { Observation } from "./model.js";

// Whether a pool has room depends on a request's size, its client, and the replica that has relayed it. So "full" is
// not a state that a replica could report. Screens say what has happened: how many requests found no room, and when.

/** The requests that one replica has dropped because its pool, or a client's share of the pool, was full. */
export interface PoolDrops {
  readonly replica: number;
  /** Since the replica's start or the latest reconfiguration. Each copy of a request counts. */
  readonly count: number;
  /** The time since the latest drop. Null for a replica of an earlier release, which reports only the count. */
  readonly agoMs: number | null;
  /** True if the latest drop is known to be less than `RECENT_DROP_MS` ago. */
  readonly isRecent: boolean;
}

/** Omits the replicas that have dropped nothing, and those that don't answer. */
export function poolDropsIn(replicas: readonly Observation[], nowMs: number): readonly PoolDrops[] {
  return replicas.flatMap(({ id, status, answers, heardAtMs, droppedAfterUptimeMs }) => {
    if (!answers || status === null || poolDropsOf(status) === 0) return [];
    const statusAgeMs = Math.max(0, nowMs - (heardAtMs ?? nowMs));
    const agoMs = status.poolFullAgoMs === undefined ? null : status.poolFullAgoMs + statusAgeMs;
    const agoMsMax = agoMs ?? status.uptimeMs - droppedAfterUptimeMs + statusAgeMs;
    return { replica: id, count: poolDropsOf(status), agoMs, isRecent: agoMsMax < RECENT_DROP_MS };
  });
}

/** The next value of `droppedAfterUptimeMs`. If the count has grown, a drop has followed the previous status. */
export function droppedAfter({ status: previous, droppedAfterUptimeMs }: Observation, status: ReplicaStatus): number {
  if (previous?.pid !== status.pid) return 0;
  return poolDropsOf(status) > poolDropsOf(previous) ? previous.uptimeMs : droppedAfterUptimeMs;
}

/** Continues a sentence that begins with the replica's name. */
export function poolDropsText({ count, agoMs, isRecent }: PoolDrops): string {
  const roughly = isRecent ? `in the last ${timeSpan(RECENT_DROP_MS)}` : "at some time";
  const when = agoMs === null ? roughly : `${timeSpan(agoMs)} ago`;
  return `found its pool of requests (or a client's share of it) full ${when}; ${droppedSoFar(count)}`;
}

export function droppedSoFar(count: number): string {
  return count === 1 ? "1 request dropped so far" : `${exact(count)} requests dropped so far, counting copies`;
}
