import type { ClientId, SeqNum } from "../../../base/ids.ts";
import { STATE_COSTS } from "../../../runtime/recovery/budget.ts";
import { MEMORY_BOUNDS } from "../../../runtime/replication/memory-bounds.ts";
import type { PbftMessage } from "../messages.ts";
import type { ReplicaState } from "../state.ts";

/** What each message costs its sender (recovery/budget.ts). */
export const COSTS = {
  ...STATE_COSTS,
  /**
   * Free, but listed: after a forged request has used up the primary's budget (pre-prepares.ts), its next pre-prepares
   * are refused.
   */
  "pre-prepare": 0,
  "fetch-batch": 2,
  "fetch-committed": 4,
  committed: 2,
  batch: 2,
  decided: 2,
  "view-change": 32,
  "new-view": 32,
  "short-new-view": 32,
} satisfies Partial<Record<PbftMessage["kind"], number>>;

/**
 * All fast reads together can use this many service steps per millisecond.
 * That takes at most 0.8 ms, and leaves time for other work.
 */
const READ_STEPS_PER_MS = 16_000;

/**
 * A client can read until it has used as many steps as remain: half of them, if it reads alone.
 * It then sends ordered reads instead.
 */
export function mayRead({ reads, config }: ReplicaState, client: ClientId): boolean {
  return (reads.byClient.get(client) ?? 0) < READ_STEPS_PER_MS * config.statusIntervalMs - reads.steps;
}

export function spendReading({ reads }: ReplicaState, client: ClientId, steps: number): void {
  reads.steps += steps;
  reads.byClient.set(client, (reads.byClient.get(client) ?? 0) + steps);
}

/**
 * Limits the size of the batches that a backup has not executed, because a lying primary could fill the window with
 * large ones.
 */
export function hasRoom(r: ReplicaState, seq: SeqNum, attachment: Uint8Array | null): boolean {
  const { pipelineDepth } = r.config;
  if (seq <= r.lastExecuted + pipelineDepth) return true;
  let bytes = attachment?.length ?? 0;
  for (const slot of r.log.slots())
    if (slot.seq > r.lastExecuted && slot.prePrepare !== null)
      bytes += (slot.unproven ?? slot.batches.get(slot.prePrepare.message.digest))?.bytes.length ?? 0;
  return bytes <= MEMORY_BOUNDS.batches.also.unexecutedBytes(r.config);
}

/** The largest view-change or new-view that a correct replica sends. */
export function payloadBytesMax({ config, system }: ReplicaState, kind: PbftMessage["kind"]): number {
  if (kind === "view-change") return MEMORY_BOUNDS.viewChanges.bytes(config, system);
  return kind === "new-view" ? MEMORY_BOUNDS.newView.bytes(config, system) : Number.POSITIVE_INFINITY;
}
