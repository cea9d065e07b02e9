import type { ReplicaId } from "../ids.js";
import { seq as index, view as term } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, digest, integer, orNull, shape, type UnionOf } from "../wire/schema.js";

/** Figure 2, "persistent state on all servers". Each record is on disk before any message that depends on it is sent. */
const RECORDS = {
  /** Written before a vote, an acknowledgement or any message in a new term. */
  term: shape(1, { term, votedFor: orNull(integer<ReplicaId>()) }),
  /** Written before the entry is sent or acknowledged. The entry replaces everything from its index on. */
  entry: shape(2, { index, term, value: recordBytes, writtenIn: term }),
  /** Unlike the paper, commitIndex is also on disk. After a restart, the replica uses it to execute the committed entries again. */
  committed: shape(3, { index }),
  leaves: shape(4, { index, leaves }),
  installed: shape(5, { index, term, stateDigest: digest }),
  /** The last entry in the saved state: its term, and the term in which it was written to disk. */
  snapshot: shape(6, { index, term, writtenIn: term }),
  /** The replica lost its earlier records. */
  amnesia: shape(7, {}),
  /** The replica has joined again. */
  "trusted-again": shape(8, {}),
};
export type RaftRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<RaftRecord>(RECORDS, { depthMax: 3, itemsMax: 100_000 });
