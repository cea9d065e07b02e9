import { checkpoints } from "../recovery/messages.js";
import { seq, view } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, type UnionOf } from "../wire/schema.js";
import { commits, type NewView, prePrepare, prepares, type ViewChange, within } from "./messages.js";

/**
 * Each record is written before the replica sends any message that depends on it, and most records are also synced to disk. So a restarted
 * replica never contradicts itself.
 */
const RECORDS = {
  accepted: { code: 1, fields: { prePrepare, batch: recordBytes } },
  prepared: { code: 2, fields: { prePrepare, prepares } },
  /** `batch` is empty if an earlier record of this sequence number contains the batch that the commits name. */
  executed: { code: 3, fields: { seq, view, batch: recordBytes, commits } },
  stable: { code: 4, fields: { checkpoints } },
  "view-change": { code: 5, fields: { viewChange: within<ViewChange>("view-change") } },
  "new-view": { code: 6, fields: { newView: within<NewView>("new-view") } },
  /** Earlier versions wrote the leaves of a fetched state to the log, and then an `installed` record. */
  leaves: { code: 7, fields: { seq, leaves } },
  installed: { code: 8, fields: { checkpoints } },
  /** The replica lost its earlier records. In `unused`, earlier versions wrote the checkpoint at which the replica would vote again. */
  amnesia: { code: 9, fields: { unused: seq } },
  /** After a power failure, the replica might have forgotten prepares that it sent in `view`, up to `seq` (storage.ts). */
  "prepares-forgotten": { code: 12, fields: { view, seq } },
  /** With MACs: this replica has told others that the last batch of the epoch has committed (decided.ts). */
  decided: { code: 13, fields: { seq, view, batch: recordBytes } },
  /** The replica has joined again. */
  "trusted-again": { code: 10, fields: {} },
  /** A batch from an earlier view. A later new-view can still refer to this batch (log.ts, clearVotes). */
  batch: { code: 11, fields: { seq, batch: recordBytes } },
};
export type PbftRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<PbftRecord>(RECORDS, { depthMax: 4, itemsMax: 400_000 });
