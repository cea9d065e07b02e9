import { exact, timeSpan } from "@bft/basics/format";
import { poolDropsOf, RECENT_DROP_MS } from "@bft/replica";
import type { Observation } from "./model.ts";

// Whether a pool has room depends on a request's size, its client, and the replica that has relayed it. So "full" is
// not a state that a replica could report. Screens say what has happened: how many requests found no room, and when.

/** The requests that one replica has dropped because its pool, or a client's share of the pool, was full. */
export interface PoolDrops {
  readonly replica: number;
  /** Since the replica's start or the latest reconfiguration. Each copy of a request counts. */
  readonly count: number;
  /** The time since the latest drop. */
  readonly agoMs: number;
  /** True if the latest drop is less than `RECENT_DROP_MS` ago. */
  readonly isRecent: boolean;
}

/** Omits the replicas that have dropped nothing, and those that don't answer. */
export function poolDropsIn(replicas: readonly Observation[], nowMs: number): readonly PoolDrops[] {
  return replicas.flatMap(({ id, status, answers, heardAtMs }) => {
    if (!answers || status?.poolFullAgoMs === undefined || poolDropsOf(status) === 0) return [];
    const agoMs = status.poolFullAgoMs + Math.max(0, nowMs - (heardAtMs ?? nowMs));
    return { replica: id, count: poolDropsOf(status), agoMs, isRecent: agoMs < RECENT_DROP_MS };
  });
}

/** Continues a sentence that begins with the replica's name. */
export function poolDropsText({ count, agoMs }: PoolDrops): string {
  return `found its pool of requests (or a client's share of it) full ${timeSpan(agoMs)} ago; ${droppedSoFar(count)}`;
}

export function droppedSoFar(count: number): string {
  return count === 1 ? "1 request dropped so far" : `${exact(count)} requests dropped so far, counting copies`;
}
