import type { ReplicaId, SeqNum, View } from "../../ids.js";
import { Lag } from "../../recovery/replica.js";
import type { Batch } from "../../replication/batch.js";
import type { RequestKey } from "../../replication/request-pool.js";
import type { CommittedBatch } from "../log.js";
import type { Decided } from "../messages.js";

/** The state of the additions in this folder. This file must not import their rules: they import `ReplicaState`, which imports this file. */

/** Used by patience.ts. */
export class Patience {
  /** The request or new-view that the view-change timer runs for; null if the timer is stopped. */
  timedFor: RequestKey | `new-view ${number}` | null = null;
  /** The view in which the timer started. A new view restarts the timer, so that the new primary gets a full timeout. */
  timedIn = 0 as View;
  /** Number of view changes, minus one for every `CALM_INTERVALS` intervals in the same view. */
  failedViews = 0;
  calmIntervals = 0;
  /** The value of `ReplicaState.batchesWithWork` when this view began. */
  batchesBeforeView = 0;
  /** True if this replica has been up to date at any moment since the status timer last fired. */
  wasUpToDate = true;
  /** The value of `ReplicaState.batchesWithWork` when this replica last checked whether the cluster was idle. */
  batchesWithWork = 0;
  /** The number of requests executed since this primary took over or was last judged, and how many of them were late. */
  executed = 0;
  late = 0;
  /** Goes up each time a primary is judged too slow, and down each time one is fast enough. */
  slowPrimaries = 0;
}

/** Used by catch-up.ts and decided.ts. */
export class CatchUp extends Lag<CommittedBatch> {
  /** With MACs: the latest message of each replica that says which batches have committed (decided.ts). */
  readonly decided = new Map<ReplicaId, Decided>();
  /** With MACs: the batches that this replica has received, but that fewer than f+1 replicas have confirmed. */
  readonly unconfirmed = new Map<SeqNum, Batch>();
  /** The sequence number of the last batch of the epoch, once a record on disk says that this batch has committed. */
  writtenEnd: SeqNum | null = null;
}
