import { checkpoints } from "../recovery/messages.js";
import { seq, view } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, shape, type UnionOf } from "../wire/schema.js";
import { commits, type NewView, prePrepare, prepares, type ViewChange, within } from "./messages.js";

/**
 * Each record is written before the replica sends any message that depends on it, and most records are also synced to disk. So a restarted
 * replica never contradicts itself.
 */
const RECORDS = {
  accepted: shape(1, { prePrepare, batch: recordBytes }),
  prepared: shape(2, { prePrepare, prepares }),
  /** `batch` is empty if an earlier record of this sequence number contains the batch that the commits name. */
  executed: shape(3, { seq, view, batch: recordBytes, commits }),
  stable: shape(4, { checkpoints }),
  "view-change": shape(5, { viewChange: within<ViewChange>("view-change") }),
  "new-view": shape(6, { newView: within<NewView>("new-view") }),
  /** Earlier versions wrote the leaves of a fetched state to the log, and then an `installed` record. */
  leaves: shape(7, { seq, leaves }),
  installed: shape(8, { checkpoints }),
  /** The replica lost its earlier records. In `unused`, earlier versions wrote the checkpoint at which the replica would vote again. */
  amnesia: shape(9, { unused: seq }),
  /** After a power failure, the replica might have forgotten prepares that it sent in `view`, up to `seq` (storage.ts). */
  "prepares-forgotten": shape(12, { view, seq }),
  /** With MACs: this replica has told others that the last batch of the epoch has committed (decided.ts). */
  decided: shape(13, { seq, view, batch: recordBytes }),
  /** The replica has joined again. */
  "trusted-again": shape(10, {}),
  /** A batch from an earlier view. A later new-view can still refer to this batch (log.ts, clearVotes). */
  batch: shape(11, { seq, batch: recordBytes }),
};
export type PbftRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<PbftRecord>(RECORDS, { depthMax: 4, itemsMax: 400_000 });
