import { type Digest, type ReplicaId, replicaPrincipal, type SeqNum } from "../ids.js";
import type { MessageBase } from "../machine.js";
import type { Claimed } from "../replication/messages.js";
import type { ReplicaBase } from "../replication/replica-base.js";
import type { CheckpointVotes } from "./messages.js";

/** Whether a proof is valid depends only on these fields, not on the replica's state. So all correct replicas reach the same verdict. */
export type Verifier = Pick<ReplicaBase<MessageBase>, "config" | "system" | "ports">;

export function isProven({ system, ports }: Verifier, { signerId, payload, signature }: Claimed<MessageBase>): boolean {
  return signerId < system.replicas && ports.verify(replicaPrincipal(signerId as ReplicaId), payload, signature);
}

export function areFromQuorum(r: Verifier, claims: readonly Claimed<MessageBase>[]): boolean {
  const signers = new Set(claims.map(({ signerId }) => signerId));
  return signers.size === claims.length && signers.size >= r.system.quorum && claims.every((claim) => isProven(r, claim));
}

/** A stable checkpoint: a quorum signed this digest for the state after `seq` (§4.3). The first state of a cluster needs no certificate. */
export type StableCheckpoint = Readonly<{ seq: SeqNum; stateDigest: Digest; certificate: CheckpointVotes }>;

/** Returns the stable checkpoint that these messages prove, or null. A quorum must have signed the same digest (§4.3). */
export function checkCheckpoints(r: Verifier, certificate: CheckpointVotes): StableCheckpoint | null {
  const first = certificate[0]?.message;
  if (first === undefined) return null;
  const { seq, stateDigest } = first;
  if (!certificate.every(({ message }) => message.seq === seq && message.stateDigest === stateDigest)) return null;
  return areFromQuorum(r, certificate) ? { seq, stateDigest, certificate } : null;
}
