import type { ReplicaId, SeqNum, View } from "../../ids.js";
import { Lag } from "../../recovery/replica.js";
import type { Batch } from "../../replication/batch.js";
import type { RequestKey } from "../../replication/request-pool.js";
import type { CommittedBatch } from "../log.js";
import type { Decided } from "../messages.js";

// The state of the rules in this folder. It has its own file, because those rules import `ReplicaState`, which imports this state.

export class Patience {
  /** What the view-change timer runs for. Null if the timer is stopped. */
  timedFor: RequestKey | `new-view ${number}` | null = null;
  /** A new view restarts the timer, so that the new primary gets a full timeout. */
  timedIn = 0 as View;
  /** The number of view changes. It drops by one after `CALM_INTERVALS`. */
  failedViews = 0;
  calmIntervals = 0;
  /** `ReplicaState.batchesWithWork` when this view began. */
  batchesBeforeView = 0;
  /** True if this replica was up to date at any moment of this status interval. */
  wasUpToDate = true;
  /** `ReplicaState.batchesWithWork` at the last call of `isIdle`. */
  batchesWithWork = 0;
  /** The requests that were executed since the primary was last judged, and how many of them were late. */
  executed = 0;
  late = 0;
  /** Rises when a primary is judged too slow, and drops when a primary is fast enough. */
  slowPrimaries = 0;
}

export class CatchUp extends Lag<CommittedBatch> {
  /** With MACs: each replica's latest `decided` message. */
  readonly decided = new Map<ReplicaId, Decided>();
  /** With MACs: received batches that fewer than f+1 replicas have confirmed. */
  readonly unconfirmed = new Map<SeqNum, Batch>();
  /** With MACs: the number in the `decided` record on disk (`tellEndOfEpoch`). */
  writtenEnd: SeqNum | null = null;
}
