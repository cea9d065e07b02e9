import { view as ballot, seq } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, digest, shape, type UnionOf } from "../wire/schema.js";

/** A record is on disk before any message that depends on it is sent (§2.5). */
const RECORDS = {
  ballot: shape(1, { ballot }),
  accepted: shape(2, { seq, ballot, value: recordBytes }),
  /** The value from the `accepted` record was chosen and executed. */
  executed: shape(3, { seq, ballot }),
  /** Like `executed`, but for a value that this replica had not accepted. */
  learned: shape(4, { seq, ballot, value: recordBytes }),
  leaves: shape(5, { seq, leaves }),
  installed: shape(6, { seq, stateDigest: digest }),
  /** The replica has lost its disk. It does not vote until `trusted-again`. */
  amnesia: shape(7, {}),
  "trusted-again": shape(8, {}),
};
export type PaxosRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<PaxosRecord>(RECORDS, { depthMax: 3, itemsMax: 20_000 });
