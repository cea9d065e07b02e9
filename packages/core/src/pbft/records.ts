import { checkpoints } from "../recovery/messages.js";
import { seq, view } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, shape, type UnionOf } from "../wire/schema.js";
import { commits, type NewView, prePrepare, prepares, type ViewChange, within } from "./messages.js";

/** A record is written before any message that depends on it. So a restarted replica never contradicts itself. */
const RECORDS = {
  accepted: shape(1, { prePrepare, batch: recordBytes }),
  prepared: shape(2, { prePrepare, prepares }),
  /** `batch` is empty if an earlier record contains it. */
  executed: shape(3, { seq, view, batch: recordBytes, commits }),
  stable: shape(4, { checkpoints }),
  "view-change": shape(5, { viewChange: within<ViewChange>("view-change") }),
  "new-view": shape(6, { newView: within<NewView>("new-view") }),
  /** Only earlier versions wrote `leaves` and `installed`. */
  leaves: shape(7, { seq, leaves }),
  installed: shape(8, { checkpoints }),
  /** The replica has lost its disk. It does not vote until `trusted-again`. Only earlier versions read `unused`. */
  amnesia: shape(9, { unused: seq }),
  /** Stores `ReplicaState.forgotten`. */
  "prepares-forgotten": shape(12, { view, seq }),
  /** With MACs: this replica has told other replicas that this batch committed (`tellEndOfEpoch`). */
  decided: shape(13, { seq, view, batch: recordBytes }),
  "trusted-again": shape(10, {}),
  /** A batch from an earlier view, which a later new-view can still need. */
  batch: shape(11, { seq, batch: recordBytes }),
};
export type PbftRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<PbftRecord>(RECORDS, { depthMax: 4, itemsMax: 400_000 });
