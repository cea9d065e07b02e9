import { view as ballot, seq } from "../replication/messages.js";
import { leaves, recordBytes } from "../replication/replica-base.js";
import { codecOf, digest, type UnionOf } from "../wire/schema.js";

/** Each record is on disk before the replica sends any message that depends on it (§2.5). */
const RECORDS = {
  ballot: { code: 1, fields: { ballot } },
  accepted: { code: 2, fields: { seq, ballot, value: recordBytes } },
  /** The value from the `accepted` record was chosen and executed. */
  executed: { code: 3, fields: { seq, ballot } },
  /** Like `executed`, but for a value that this replica had not accepted. */
  learned: { code: 4, fields: { seq, ballot, value: recordBytes } },
  leaves: { code: 5, fields: { seq, leaves } },
  installed: { code: 6, fields: { seq, stateDigest: digest } },
  /** The replica lost its earlier records. */
  amnesia: { code: 7, fields: {} },
  /** The replica has joined again. */
  "trusted-again": { code: 8, fields: {} },
};
export type PaxosRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<PaxosRecord>(RECORDS, { depthMax: 3, itemsMax: 20_000 });
