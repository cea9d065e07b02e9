import { type Digest, type ReplicaId, replicaPrincipal, type SeqNum } from "../ids.js";
import type { MessageBase } from "../machine.js";
import type { Claimed } from "../replication/messages.js";
import type { ReplicaBase } from "../replication/replica-base.js";
import type { CheckpointVotes } from "./messages.js";

/** A proof's validity must not depend on a replica's state, so that all correct replicas reach the same verdict. */
export type Verifier = Pick<ReplicaBase<MessageBase>, "config" | "system" | "ports">;

export function isProven({ system, ports }: Verifier, { signerId, payload, signature }: Claimed<MessageBase>): boolean {
  return signerId < system.replicas && ports.verify(replicaPrincipal(signerId as ReplicaId), payload, signature);
}

export function areFromQuorum(r: Verifier, claims: readonly Claimed<MessageBase>[]): boolean {
  const signers = new Set(claims.map(({ signerId }) => signerId));
  return signers.size === claims.length && signers.size >= r.system.quorum && claims.every((claim) => isProven(r, claim));
}

/** A quorum signed this digest for the state after `seq` (§4.3). A cluster's first state has an empty certificate. */
export type StableCheckpoint = Readonly<{ seq: SeqNum; stateDigest: Digest; certificate: CheckpointVotes }>;

/** §4.3: returns null unless a quorum has signed the same checkpoint. */
export function checkCheckpoints(r: Verifier, certificate: CheckpointVotes): StableCheckpoint | null {
  const first = certificate[0]?.message;
  if (first === undefined) return null;
  const { seq, stateDigest } = first;
  if (!certificate.every(({ message }) => message.seq === seq && message.stateDigest === stateDigest)) return null;
  return areFromQuorum(r, certificate) ? { seq, stateDigest, certificate } : null;
}
