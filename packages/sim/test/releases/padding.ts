import { getOrCreate, type Machine } from "@bft/core";
import { recordCodec } from "../../../core/src/runtime/one-file/replica/messages.js";

/** No vote of a correct replica is longer. */
const VOTE_BYTES_MAX = 1_024;

/** The bytes by which the votes in a record are too long, and the fields and kinds of messages that it stores. */
function paddingIn(record: Uint8Array): { bytes: number; purpose: string } | null {
  const decoded = recordCodec.decode(record);
  if (!decoded.ok || decoded.message.kind !== "step") return null;
  const { certificates, body } = decoded.message;
  const votes = certificates.flatMap(({ payloads }) => payloads);
  const bytes = votes.reduce((sum, { length }) => sum + Math.max(0, length - VOTE_BYTES_MAX), 0);
  if (bytes === 0) return null;
  const { memory, told } = JSON.parse(body);
  return { bytes, purpose: [...Object.keys(memory), ...told.map(({ message }) => message.kind)].join() };
}

/**
 * A replica must log each new message before it sends it, with the whole certificate (ADR 91). So up to `paddingMax`
 * bytes of padding don't count, but only once for each purpose in a view. A further copy counts in full.
 */
export function metersWithoutPadding(paddingMax: number) {
  const excused = new Map<Machine, Set<string>>();
  return (machine: Machine) => (record: Uint8Array) => {
    const padding = paddingIn(record);
    if (padding === null) return record.length;
    const { lastExecuted, view } = machine.inspect();
    const occasion = `${lastExecuted} ${view} ${padding.purpose}`;
    const occasions = getOrCreate(excused, machine, () => new Set());
    if (occasions.has(occasion)) return record.length;
    occasions.add(occasion);
    return record.length - Math.min(paddingMax, padding.bytes);
  };
}
