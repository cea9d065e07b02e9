import type { ReplicaId } from "../ids.js";
import type { ReplicaConfig } from "../replication/config.js";
import type { Checkpointing } from "./replica.js";

const PATIENCE_MAX = 64;

/** The size limit for an answer. Most slow links carry this much within a status interval, so the asker does not turn to another replica meanwhile. */
export const answerBytes = ({ answerBytesMax = 1 << 18 }: ReplicaConfig) => answerBytesMax;

/** The other replicas, in the order in which to ask them: the fastest to answer come first. Ties are ordered differently on each replica. */
export function byPatience(r: Checkpointing): readonly ReplicaId[] {
  const { replicas } = r.config;
  const others = Array.from({ length: replicas - 1 }, (_, i) => ((r.self + 1 + i) % replicas) as ReplicaId);
  return others.sort((a, b) => patienceWith(r, a) - patienceWith(r, b));
}

export function patienceWith({ catchUp }: Checkpointing, id: ReplicaId): number {
  return catchUp.patience.get(id) ?? 1;
}

export function losePatience(r: Checkpointing, id: ReplicaId): void {
  r.catchUp.patience.set(id, Math.min(2 * patienceWith(r, id), PATIENCE_MAX));
}

/**
 * Returns the next replica to ask for decided batches, or null while this replica waits for an answer. Replicas might be silent or lie, so
 * the replicas in `ahead` are asked in turn, and each gets only as much time as the fastest of them needs.
 */
export function nextToAsk(r: Checkpointing, ahead: readonly ReplicaId[]): ReplicaId | null {
  const { pull } = r.catchUp;
  if (pull !== null) {
    pull.waited += 1;
    if (pull.waited < Math.min(...ahead.map((id) => patienceWith(r, id)))) return null;
    if (pull.waited >= patienceWith(r, pull.source)) losePatience(r, pull.source);
  }
  return byPatience(r).find((id) => ahead.includes(id)) ?? null;
}

/** Whether this replica waits for an answer from `from`. */
export function isAwaited({ catchUp: { pull } }: Checkpointing, from: ReplicaId): boolean {
  return pull?.source === from && pull.upTo === null;
}

/** The first value of a `waited` counter. The current status interval does not count, because it began before the wait. */
export const NOT_WAITED = -1;

/** Expects the next answer of `id` to take as long as its last. The patience at most halves, because a short answer says little about a long one. */
export function noteDelay(r: Checkpointing, id: ReplicaId, waited: number): void {
  r.catchUp.patience.set(id, Math.max(1, waited + 1, Math.floor(patienceWith(r, id) / 2)));
}

/**
 * Restarts the wait after a useful answer, even a late one from a replica that is no longer the source. The answer shows that the link is busy, so
 * asking another replica for the same data would not help. Only a few late answers count, because a liar could send a little now and then.
 */
export function noteAnswer(r: Checkpointing, from: ReplicaId): void {
  const { pull } = r.catchUp;
  if (pull === null || (pull.source !== from && patienceWith(r, from) === 1)) return;
  noteDelay(r, from, pull.source === from ? pull.waited : NOT_WAITED);
  pull.waited = NOT_WAITED;
}

/** Called when `source` has sent a false answer. */
export function giveUpOn(r: Checkpointing, source: ReplicaId): void {
  losePatience(r, source);
  r.catchUp.pull = null;
}
