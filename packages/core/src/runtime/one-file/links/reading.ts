import { type ReplicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { ProtocolMessage } from "../replica/messages.ts";
import type { Reader } from "../replica/reader.ts";
import type { RuntimeState } from "../replica/state.ts";
import type { MessageTable } from "../table/table.ts";
import { type AnyBlock, batchIn, blockOf, whyMalformed } from "./block.ts";

/** A block, the bytes of which its id is the hash, and the rules under which it was read. */
type Read = Pick<RuntimeState, "protocol" | "config"> & Readonly<{ block: AnyBlock; hashed: Uint8Array }>;

/**
 * Simulated replicas all get the same object for a message. They share its block, because n replicas would otherwise
 * decode and keep n blocks with n links in each round.
 */
const SHARED = new WeakMap<ProtocolMessage, Read>();
/** The settings that decide whether a block is well-formed. */
const READ_WITH = [
  "replicas",
  "faults",
  "stakes",
  "checkpointInterval",
  "batchOperationsMax",
  "batchBytesMax",
  "operationBytesMax",
] as const;

/** Checks the message and the signatures inside it. Null if it is no valid block. */
export function readBlock(r: RuntimeState, reader: Reader, own: ProtocolMessage, author: number): AnyBlock | null {
  const { protocol, ports, forms, earlierForms, config } = r;
  const seat = r.seats.seatOf(author);
  const known = SHARED.get(own);
  if (known?.protocol === protocol && known.block.from === seat && READ_WITH.every((name) => known.config[name] === config[name]))
    return isGenuine(r, reader, own, known) ? known.block : null;
  // The reader would excuse the forms of earlier releases, but those had no links.
  const message = earlierForms.areValid && !forms.isWellFormed(own) ? null : reader.message(own);
  if (message === null) return null;
  let hashed: Uint8Array = new Uint8Array();
  const block = blockOf(forms.table as MessageTable, own.epoch, seat, message, (bytes) => {
    hashed = bytes;
    return ports.hash(bytes);
  });
  if (whyMalformed(block, config.replicas) !== null) return null;
  SHARED.set(own, { block, protocol, config, hashed });
  return block;
}

/** Each replica still hashes and verifies for itself, because budgets and experiments count that work. */
function isGenuine({ ports, self }: RuntimeState, reader: Reader, own: ProtocolMessage, { block, hashed }: Read): boolean {
  for (const { votes, payloads } of own.certificates)
    for (const { signer, payload, signature } of votes)
      if (signer !== self && !ports.verify(replicaPrincipal(signer as ReplicaId), payloads[payload] as Uint8Array, signature))
        return false;
  const batch = batchIn(block);
  const isSigned = batch === null || (ports.hash(batch.bytes) === batch.digest && reader.areSigned(batch));
  return isSigned && ports.hash(hashed) === block.id;
}
