import { bound, fault, type ProtocolName, type ReasonKind, type ReasonTable, type ReasonWords, timing } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { CloseReason, ReceiveRefusal } from "@bft/net";
import type { ReplicaStatus } from "@bft/replica";

/** The normal reasons for a connection to end. Replicas do not count them as refusals. */
type Ordinary = "peer-silent" | "closed-by-peer" | "socket-error" | "closed";

const OTHER_VERSION = fault(
  "the two releases of bft are too far apart; stop all replicas, and start them and their clients with one release",
);
const OTHER_RELEASE = fault("the replica's release of bft, or of Node.js, can execute some operations differently");
const OTHER_ENGINE = fault("the replica runs your code with another version of Unicode or V8, and could get other results");
const CLIENT_IN_USE = fault("another program already uses the same client identity");
const REPLICA_IN_USE = fault("another process already runs the same replica, perhaps from a copy of its folder");

export const NET_REASONS: ReasonTable<ReceiveRefusal | Exclude<CloseReason, Ordinary>> & ReasonTable<string> = {
  "envelope-truncated": fault("it is shorter than any message"),
  "envelope-version": fault("its sender uses another version of the protocol"),
  "envelope-role": fault("its sender is neither a replica nor a client"),
  "envelope-payload-length": fault("its length field is wrong"),
  "envelope-attachment-mark": fault("its attachment mark is not valid"),
  "envelope-trailing-bytes": fault("there are extra bytes after its end"),
  "payload-truncated": fault("its payload is incomplete"),
  "payload-trailing-bytes": fault("there are extra bytes after its end"),
  "payload-forbidden-type": fault("it contains a type of value that no message has"),
  "payload-too-deep": fault("it is nested deeper than any message"),
  "payload-too-many-items": fault("it contains more items than any message"),
  "payload-integer-too-large": fault("it contains a number above 2^53"),
  "payload-not-canonical": fault("it does not use the canonical encoding"),
  "payload-bad-utf8": fault("it contains text that is not valid UTF-8"),
  "payload-unknown-kind": fault("its message type does not exist"),
  "payload-bad-shape": fault("its fields do not match its message type"),
  "unknown-sender": fault("its sender does not belong to this cluster"),
  "foreign-sender": fault("its peer must not send messages for this sender"),
  "signature-invalid": fault("its signature is not valid: it was forged, or damaged on the way"),
  "mac-invalid": fault("its message authentication code (MAC) is not valid: it was forged, or damaged on the way"),
  "handshake-malformed": fault("the peer does not use this protocol"),
  "handshake-version": OTHER_VERSION,
  "handshake-cluster": timing("the peer belongs to another cluster, or has not followed the latest reconfiguration yet"),
  "handshake-unknown-sender": fault("the peer has a name that is unknown in this cluster"),
  "handshake-execution": OTHER_RELEASE,
  "handshake-engine": OTHER_ENGINE,
  "handshake-rules": fault(
    'the replica follows other rules of execution; replace the replica whose "rules" in cluster.json differ from those of the operator',
  ),
  "client-in-use": CLIENT_IN_USE,
  "told-handshake-version": OTHER_VERSION,
  "told-handshake-cluster": timing(
    "the replica says that it belongs to another cluster; that is normal during a reconfiguration",
  ),
  "told-handshake-unknown-sender": fault("the replica does not know us"),
  "told-handshake-execution": OTHER_RELEASE,
  "told-handshake-engine": OTHER_ENGINE,
  "told-client-in-use": CLIENT_IN_USE,
  "replica-in-use": REPLICA_IN_USE,
  "told-replica-in-use": REPLICA_IN_USE,
  "told-handshake-wrong-acceptor": fault("another replica answers at this address"),
  "told-handshake-own-name": fault("this replica itself answers at the address of the other one"),
  "handshake-wrong-acceptor": fault("the peer wanted to reach another replica, so an address is wrong"),
  "handshake-own-name": fault("the peer claims to be this replica"),
  "handshake-signature": fault("the peer could not prove its identity"),
  "handshake-timeout": bound("the peer did not prove its identity in time: it is busy, paused, or not a member of this cluster"),
  "frame-too-large": fault("it is larger than any message"),
  "client-not-reading": bound("the client did not read its replies, so its connection was closed"),
  "connection-replaced": timing("the same peer connected again, after a restart or a lost connection"),
  "too-many-bad-messages": fault("its peer sent so many bad messages that the connection was closed"),
  "pending-connections-full": bound("too many peers have connected without proving their identity yet"),
  "link-unexpected-frame": fault("a replica wrote to a connection that it must only read"),
  // Replicas count these events as refusals, too.
  "client-rate": bound("the client sends too fast and was slowed down"),
  "replica-rate": bound("the replica sends more than necessary and was slowed down"),
  "link-queue-full": bound("the receiver is too slow, so messages to it were discarded; it will ask for them"),
  "own-frame-too-large": fault("this replica created a message that is too large to send, which is a bug in bft"),
  "no-such-replica": fault("this replica tried to send to a replica that does not exist, which is a bug in bft"),
  "client-not-connected": timing("the client disconnected before it was answered"),
};

/**
 * Whether a refusal of each kind is a reason to worry.
 * @public for `scripts/reference`, which loads the compiled file
 */
export const NORMAL: Readonly<Record<ReasonKind, string>> = {
  repeat: "This is always normal, because the message contained nothing new.",
  timing: "This is normal now and then, for example during a view change. The message comes again if it matters.",
  bound: "A limit was reached, or a replica is behind. If the count keeps growing, find the sender.",
  fault: "This is never normal. The sender lies, or does not belong to this cluster.",
};

export function reasonText(protocol: ProtocolName, reason: string): string | null {
  const { kind, words, section } = wordsOfReason(protocol, reason);
  return words === reason ? null : `refused because ${words}${section === null ? "" : ` (${section})`}. ${NORMAL[kind]}`;
}

export function wordsOfReason(protocol: ProtocolName, reason: string): ReasonWords {
  const tables: readonly ReasonTable<string>[] = [protocolNamed(protocol).explanations.reasons, NET_REASONS];
  // In an edited trace, `reason` can be any text, even `constructor`.
  const table = tables.find((each) => Object.hasOwn(each, reason));
  return table?.[reason] ?? { kind: "bound", words: reason, section: null };
}

/** What a replica's network has refused, and what its protocol has dropped for a reason that is never normal. */
export function refusedBy({ refused, dropped }: ReplicaStatus, protocol: string): Readonly<Record<string, number>> {
  const counts = new Map(Object.entries(refused));
  for (const [reason, count] of Object.entries(dropped))
    if (wordsOfReason(protocol, reason).kind === "fault") counts.set(reason, (counts.get(reason) ?? 0) + count);
  return Object.fromEntries(counts);
}
