import type { Digest, ReplicaId, SeqNum } from "../ids.js";
import { CLIENTS_MAX } from "./epochs.js";
import { WIRE_LIMITS } from "./messages.js";

/** Only `self` differs between the replicas of a cluster. */
export interface ReplicaConfig {
  readonly self: ReplicaId;
  readonly replicas: number;
  readonly faults: number;
  readonly clients: number;
  /** K: the number of batches between two checkpoints or snapshots. The window, which is k in §4.3, is 2K. */
  readonly checkpointInterval: number;
  /** How long a replica waits for a leader before it asks for another (§4.4). This time doubles with each failed attempt. */
  readonly viewChangeTimeoutMs: number;
  /** How often replicas report their progress and ask for missing messages, and how often leaders send heartbeats. */
  readonly statusIntervalMs: number;
  /** How many sequence numbers can be in flight at once. Further requests wait and form a larger batch. */
  readonly pipelineDepth: number;
  readonly batchOperationsMax: number;
  readonly batchBytesMax: number;
  readonly operationBytesMax: number;
  /** How many requests one client can have outstanding, and how many of its results are kept. */
  readonly clientWindow: number;
  /** The first state, if this cluster continues another (succession.ts). The sequence numbers continue from `seq`. */
  readonly start?: { readonly seq: SeqNum; readonly stateDigest: Digest };
  /** True if messages that are never shown to a third replica carry MACs instead of signatures (docs/adr/0078). */
  readonly macs?: boolean;
  /** How many digests one step computes for a checkpoint (recovery/). The default of 200 takes one or two milliseconds. */
  readonly digestsPerStep?: number;
  /** An answer of this size continues in further messages. The default is 1 MiB, but 256 KiB in recovery/asking.ts. */
  readonly answerBytesMax?: number;
  /** For how many checkpoint intervals executed batches are kept for replicas that are behind. The default is 16. */
  readonly intervalsKept?: number;
  /** PBFT only: above this size, most replicas get a short new-view, and view-changes are resent less often. The default is 64 KiB. */
  readonly wholeNewViewBytes?: number;
}

/** Returns the window, 2K. @throws RangeError if a setting is not an integer in its allowed range */
export function windowOf(config: ReplicaConfig): number {
  between(config.replicas, 1, WIRE_LIMITS.replicasMax, "replicas");
  between(config.self, 0, config.replicas - 1, "self");
  between(config.clients, 0, CLIENTS_MAX, "clients");
  between(config.checkpointInterval, 1, WIRE_LIMITS.slotsMax / 2, "checkpointInterval");
  between(config.viewChangeTimeoutMs, 1, 3_600_000, "viewChangeTimeoutMs");
  between(config.statusIntervalMs, 1, 3_600_000, "statusIntervalMs");
  between(config.pipelineDepth, 1, 2 * config.checkpointInterval, "pipelineDepth");
  between(config.batchOperationsMax, 1, WIRE_LIMITS.batchOperationsMax, "batchOperationsMax");
  between(config.batchBytesMax, 1024, 4 << 20, "batchBytesMax");
  between(config.operationBytesMax, 1, WIRE_LIMITS.operationLengthMax, "operationBytesMax");
  between(config.clientWindow, 1, 1024, "clientWindow");
  between(config.digestsPerStep ?? 1, 1, 1_000_000, "digestsPerStep");
  between(answerBytesMax(config), 1, 4 << 20, "answerBytesMax");
  between(config.intervalsKept ?? 0, 0, 1024, "intervalsKept");
  between(wholeNewViewBytes(config), 0, 1 << 30, "wholeNewViewBytes");
  return 2 * config.checkpointInterval;
}

export function startOf({ start }: Pick<ReplicaConfig, "start">): SeqNum {
  return start?.seq ?? (0 as SeqNum);
}

/** Leaves room for the encoding, so no correct leader exceeds it. */
export function proposalBytesMax({ batchBytesMax, batchOperationsMax }: ReplicaConfig): number {
  return 2 * batchBytesMax + 16 * batchOperationsMax + 1024;
}

export function answerBytesMax({ answerBytesMax = 1 << 20 }: Pick<ReplicaConfig, "answerBytesMax">): number {
  return answerBytesMax;
}

export function wholeNewViewBytes({ wholeNewViewBytes = 1 << 16 }: Pick<ReplicaConfig, "wholeNewViewBytes">): number {
  return wholeNewViewBytes;
}

function between(value: number, min: number, max: number, field: string): void {
  if (!Number.isSafeInteger(value) || value < min || value > max)
    throw new RangeError(`${field} must be an integer from ${min} to ${max}, got ${value}`);
}
