import { type Digest, type ReplicaId, replicaPrincipal, type SeqNum } from "../../base/ids.ts";
import type { MessageBase } from "../../base/messages.ts";
import { stakeOf } from "../../base/stakes.ts";
import {
  bytes,
  codecOf,
  digest,
  type Field,
  list,
  type Message,
  shape,
  struct,
  text,
  type UnionOf,
} from "../../base/wire/schema.ts";
import { type Claimed, claimed, seq, WIRE_LIMITS } from "../replication/messages.ts";
import type { ReplicaBase } from "../replication/replica-base.ts";

const { nodeBytesMax, pathLengthMax, pathsMax, replicasMax } = WIRE_LIMITS;

const checkpoint = shape(6, { seq, stateDigest: digest });
export type Checkpoint = Message<"checkpoint", typeof checkpoint.fields>;
const checkpointCodec = codecOf<Checkpoint>({ checkpoint }, { depthMax: 2, itemsMax: 8 });
export type CheckpointVotes = readonly Claimed<Checkpoint>[];
export const checkpoints: Field<CheckpointVotes> = list(
  claimed<Checkpoint>(() => checkpointCodec, "checkpoint"),
  replicasMax,
);

export const STATE_MESSAGES = {
  /** <CHECKPOINT, n, d, i>: the state after executing n has digest d (§4.3). */
  checkpoint,
  /** Proves that a checkpoint is stable (§4.3). */
  "stable-checkpoint": shape(15, { checkpoints }),
  /** Asks for nodes of the state at checkpoint `seq`. A path leads from the root to a node. */
  "fetch-state": shape(13, { seq, paths: list(text(pathLengthMax), pathsMax) }),
  "state-nodes": shape(14, {
    seq,
    nodes: list(struct({ path: text(pathLengthMax), bytes: bytes(nodeBytesMax) }), pathsMax),
  }),
};

export type StateMessage = UnionOf<typeof STATE_MESSAGES>;
type Of<K extends StateMessage["kind"]> = Extract<StateMessage, { readonly kind: K }>;
export type StableCheckpointMessage = Of<"stable-checkpoint">;
export type FetchState = Of<"fetch-state">;
export type StateNodes = Of<"state-nodes">;

/** A proof's validity must not depend on a replica's state, so that all correct replicas reach the same verdict. */
export type Verifier = Pick<ReplicaBase<MessageBase>, "config" | "system" | "ports">;

export function isProven({ system, ports }: Verifier, { signerId, payload, signature }: Claimed<MessageBase>): boolean {
  return signerId < system.replicas && ports.verify(replicaPrincipal(signerId as ReplicaId), payload, signature);
}

export function areFromQuorum(r: Verifier, claims: readonly Claimed<MessageBase>[]): boolean {
  const signers = new Set(claims.map(({ signerId }) => signerId));
  return (
    signers.size === claims.length && stakeOf(r.system, signers) >= r.system.quorum && claims.every((claim) => isProven(r, claim))
  );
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
