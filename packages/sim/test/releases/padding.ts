import { createHash } from "node:crypto";
import { recordCodec } from "../../../core/src/runtime/one-file/replica/messages.js";
import type { LogMeter } from "../../src/world/limits.js";

/** No vote of a correct replica is longer. */
const VOTE_BYTES_MAX = 1_024;

/** The bytes by which the votes in a record's certificates are too long. */
function paddingIn(record: Uint8Array): number {
  const decoded = recordCodec.decode(record);
  if (!decoded.ok || decoded.message.kind !== "step") return 0;
  const votes = decoded.message.certificates.flatMap(({ payloads }) => payloads);
  return votes.reduce((sum, { length }) => sum + Math.max(0, length - VOTE_BYTES_MAX), 0);
}

/**
 * A replica must log each new message before it sends it, with the whole certificate (ADR 91). So the padding of votes
 * doesn't count, up to `paddingMax` bytes in a record. A record that the replica has written before counts in full.
 */
export function meterWithoutPadding(paddingMax: number): LogMeter {
  const written = new Set<string>();
  return (record) => {
    const padding = Math.min(paddingMax, paddingIn(record));
    if (padding === 0) return record.length;
    const digest = createHash("sha256").update(record).digest("hex");
    if (written.has(digest)) return record.length;
    written.add(digest);
    return record.length - padding;
  };
}
