import type { ReplicaId, SeqNum } from "../../ids.js";
import type { Signed } from "../../machine.js";
import { CheckpointingReplica, Lag } from "../../recovery/replica.js";
import type { Batch } from "../../replication/batch.js";
import type { Message } from "../interface.js";
import type { HostMessage, HostRecord, Status } from "./messages.js";

/** A hosted protocol's window is this many batches larger than that of other protocols. At its end, a replica waits for a stable checkpoint. */
const SPARE_BATCHES = 16;

export interface Decision {
  readonly batch: Batch;
  readonly because: Message | null;
}

/** A decision, and the epoch of the votes that made it. */
export interface DecisionAt extends Decision {
  readonly epoch: number;
}

/** What a replica of a hosted protocol has besides the protocol's own memory. */
export class HostState extends CheckpointingReplica<HostMessage, HostRecord> {
  /** The decisions after the stable checkpoint, by sequence number. */
  readonly decisions = new Map<SeqNum, DecisionAt>();
  override readonly catchUp = new Lag<DecisionAt>();

  /** The replicas that have said that they are about to stop, and have not reported their state since. */
  readonly leaving = new Set<ReplicaId>();

  /** Whether `leader` is about to stop, so that nobody should wait for it. False if more than f replicas stop, or most views would end at once. */
  isLeaving(leader: number | null): boolean {
    return this.leaving.size <= this.config.faults && this.leaving.has(leader as ReplicaId);
  }

  /** True if at least one correct replica has reported that it has executed more than this replica. */
  get isBehind(): boolean {
    let ahead = 0;
    for (const { lastExecuted } of this.heard.values()) if (lastExecuted > this.lastExecuted) ahead += 1;
    return ahead > this.config.faults;
  }

  status(isStuck: boolean): Signed<Status> {
    return this.sign<Status>({ kind: "status", executed: this.lastExecuted, stable: this.stable.seq, isStuck });
  }

  override get high(): SeqNum {
    return (super.high + SPARE_BATCHES) as SeqNum;
  }
}
