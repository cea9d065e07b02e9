import type { ReplicaId } from "../ids.js";
import { seq as index, view as term } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, digest, integer, orNull, shape, type UnionOf } from "../wire/schema.js";

/** Figure 2, "persistent state on all servers". A record is on disk before any message that depends on it is sent. */
const RECORDS = {
  term: shape(1, { term, votedFor: orNull(integer<ReplicaId>()) }),
  /** Replaces the entries from `index` on. A leader created the entry in `term`, and this replica saved it in the term `writtenIn`. */
  entry: shape(2, { index, term, value: recordBytes, writtenIn: term }),
  /** Unlike in the paper, commitIndex is on disk, so that a restarted replica can execute the committed entries again. */
  committed: shape(3, { index }),
  leaves: shape(4, { index, leaves }),
  installed: shape(5, { index, term, stateDigest: digest }),
  /** Describes the last entry that the saved snapshot covers. */
  snapshot: shape(6, { index, term, writtenIn: term }),
  /** The replica has lost its disk. It does not vote until `trusted-again`. */
  amnesia: shape(7, {}),
  "trusted-again": shape(8, {}),
};
export type RaftRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<RaftRecord>(RECORDS, { depthMax: 3, itemsMax: 100_000 });
