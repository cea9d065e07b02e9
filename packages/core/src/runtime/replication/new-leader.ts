import { type ClientId, isNatural, type View } from "../../base/ids.ts";
import type { ClientMessage } from "./messages.ts";
import type { ReplicaBase } from "./replica-base.ts";

// In Raft and Multi-Paxos, only the leader keeps requests. Unlike in the papers (Raft §8), a new leader tells the
// clients that it leads, because they would otherwise find it only with their next resend, up to two seconds later.
//
// The news is the client's `last-session`, with the view as its attachment. Clients of release 0.12.0 and earlier would
// refuse a new kind of message, but they ignore an attachment.

const VIEW_BYTES = 8;

type Leader = Pick<ReplicaBase<ClientMessage>, "state" | "reply">;

export function announceLeader(r: Leader, view: View, clients: Iterable<ClientId>): void {
  const attachment = new Uint8Array(VIEW_BYTES);
  new DataView(attachment.buffer).setFloat64(0, view);
  for (const client of clients) r.reply(client, r.state.clients.last(client), attachment);
}

/** Null if the attachment of a `last-session` is no announcement. */
export function announcedView(attachment: Uint8Array | null): View | null {
  if (attachment?.length !== VIEW_BYTES) return null;
  const view = new DataView(attachment.buffer, attachment.byteOffset).getFloat64(0);
  return isNatural(view) ? (view as View) : null;
}
