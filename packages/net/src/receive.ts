import {
  type Codec,
  copyBytes,
  type DecodeError,
  isSamePrincipal,
  type Machine,
  type MessageBase,
  type Principal,
  type SignedOf,
} from "@bft/core";
import type { Keyring } from "./crypto/keyring.ts";
import type { Macs } from "./crypto/macs.ts";
import { decodeEnvelope, type EnvelopeRefusalCode } from "./envelope.ts";

/** The peer that delivered the frame gets the blame for a refusal, whoever the signer is. */
export type ReceiveRefusal =
  | EnvelopeRefusalCode
  | DecodeError["code"]
  | "unknown-sender"
  /** Only a replica can relay messages that others signed, and only to another replica. */
  | "foreign-sender"
  | "signature-invalid"
  | "mac-invalid";

type Unproven<M extends MessageBase> = Readonly<{ from: Principal; message: M["kind"]; signature: Uint8Array }>;

type Received<M extends MessageBase> = Readonly<
  | { kind: "message"; signed: SignedOf<M> }
  | { kind: "refused"; reason: ReceiveRefusal; unproven?: Unproven<M> }
  | { kind: "dropped"; reason: string; unproven: Unproven<M> }
>;

export interface ReceiveRules<M extends MessageBase> {
  readonly codec: Codec<M>;
  readonly keyring: Keyring;
  readonly machine: Partial<Pick<Machine<M>, "reasonToLeaveUnread" | "reasonToDrop">>;
}

/** Turns an untrusted frame body into a message with a proven sender. Cheap checks come first. Never throws. */
export function receive<M extends MessageBase>(
  body: Uint8Array,
  peer: Principal,
  { codec, keyring, machine }: ReceiveRules<M>,
  macs: Macs | null,
): Received<M> {
  const opened = decodeEnvelope(body);
  if (typeof opened === "string") return { kind: "refused", reason: opened };
  const { signer, signature, payload, attachment } = opened;
  if (!keyring.knows(signer)) return { kind: "refused", reason: "unknown-sender" };
  const isRelayed = !isSamePrincipal(peer, signer);
  const isBetweenReplicas = peer.role === "replica" && keyring.self.role === "replica";
  if (isRelayed && !isBetweenReplicas) return { kind: "refused", reason: "foreign-sender" };
  const unread = machine.reasonToLeaveUnread?.(peer, opened) ?? null;
  if (unread !== null)
    return { kind: "dropped", reason: unread.reason, unproven: { from: signer, message: unread.message, signature } };
  const decoded = codec.decode(payload);
  if (!decoded.ok) return { kind: "refused", reason: decoded.error.code };
  const { message } = decoded;
  const unproven = { from: signer, message: message.kind, signature };
  const reason = machine.reasonToDrop?.(signer, message, { via: peer, payload }) ?? null;
  if (reason !== null) return { kind: "dropped", reason, unproven };
  // Only a message's own sender can deliver it with a MAC, because only the ends of a connection know the keys.
  const hasMac = !isRelayed && keyring.carriesMac?.(payload) === true;
  const isGenuine = hasMac ? macs?.isGenuine(payload, signature) === true : keyring.verifyMessage(signer, payload, signature);
  if (!isGenuine) return { kind: "refused", reason: hasMac ? "mac-invalid" : "signature-invalid", unproven };
  const kept = attachment === null ? null : copyBytes(attachment);
  const signed = { kind: message.kind, signer, message, payload, signature, attachment: kept };
  return { kind: "message", signed: signed as unknown as SignedOf<M> };
}
