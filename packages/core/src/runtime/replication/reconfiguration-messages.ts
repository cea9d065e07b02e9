import { type Digest, type ReplicaId, replicaPrincipal, type SeqNum } from "../../base/ids.ts";
import type { MessageBase, Ports, Signed } from "../../base/messages.ts";
import { moreThanFaulty, type QuorumSystem } from "../../base/quorum.ts";
import { encodeWire } from "../../base/wire/cbor.ts";
import {
  codecOf,
  digest,
  type Field,
  list,
  type Message,
  type MessageCodec,
  shape,
  text,
  type UnionOf,
} from "../../base/wire/schema.ts";
import { type Claimed, claimed, claimOf, seq, WIRE_LIMITS } from "./messages.ts";
import { type Reconfiguration, readReconfiguration } from "./reconfiguration.ts";

const end = { seq, stateDigest: digest, order: digest };
/**
 * The sender has executed the operator's `order` at `seq`, as its last request.
 * The next cluster begins with `stateDigest`.
 */
export type End = Message<"end", typeof end>;

const ends: Field<readonly Claimed<End>[]> = list(
  claimed<End>((): MessageCodec<MessageBase> => reconfigurationCodec, "end"),
  WIRE_LIMITS.replicasMax,
);

const SHAPES = {
  end: shape(96, end),
  /** Proves which cluster comes next: the order, and the ENDs of a quorum. */
  successor: shape(97, { order: text(WIRE_LIMITS.operationLengthMax), ends }),
  "find-successor": shape(98, {}),
};
export type ReconfigurationMessage = UnionOf<typeof SHAPES>;
export type Successor = Extract<ReconfigurationMessage, { kind: "successor" }>;

export const reconfigurationCodec: MessageCodec<ReconfigurationMessage> = codecOf(SHAPES, { depthMax: 4, itemsMax: 2_000 });

export type Beginning = Readonly<{ seq: SeqNum; stateDigest: Digest; order: string }>;

type Verifier = Readonly<{ ports: Pick<Ports, "hash" | "verify">; system: Pick<QuorumSystem, "replicas" | "quorum"> }>;

export function digestOfOrder(order: string, { hash }: Pick<Ports, "hash">): Digest {
  return hash(encodeWire(order));
}

/**
 * Whether the ENDs of `signers` prove the end. The signers must be a quorum, so that this cluster cannot decide
 * anything more. Also, the next cluster needs a correct replica with the last state. So at least f+1 signers must stay,
 * where f is that of the next cluster.
 */
export function isEnough(signers: readonly number[], { quorum }: Pick<QuorumSystem, "quorum">, next: Reconfiguration): boolean {
  return signers.length >= quorum && signers.filter((id) => next.stay.includes(id)).length >= moreThanFaulty(next);
}

export function provenBeginning({ ports, system }: Verifier, { order, ends }: Successor): Beginning | null {
  const reconfiguration = readReconfiguration(order);
  const first = ends[0]?.message;
  if (reconfiguration === null || first === undefined || first.order !== digestOfOrder(order, ports)) return null;
  const signers = ends.map(({ signerId }) => signerId);
  if (new Set(signers).size < signers.length || !isEnough(signers, system, reconfiguration)) return null;
  const isSigned = ({ signerId, payload, signature }: Claimed<End>) =>
    signerId < system.replicas && ports.verify(replicaPrincipal(signerId as ReplicaId), payload, signature);
  const isProven = ends.every((each) => isSameEnd(each.message, first) && isSigned(each));
  return isProven ? { seq: first.seq, stateDigest: first.stateDigest, order } : null;
}

export function isSameEnd(a: End, b: End): boolean {
  return a.seq === b.seq && a.stateDigest === b.stateDigest && a.order === b.order;
}

export function successorOf(order: string, ends: readonly Signed<End>[]): Successor {
  return { kind: "successor", order, ends: ends.map(claimOf) };
}
