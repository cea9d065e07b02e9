import { type Claimed, claimed, seq, WIRE_LIMITS } from "../replication/messages.js";
import { bytes, codecOf, digest, type Field, list, type Message, shape, struct, text, type UnionOf } from "../wire/schema.js";

const { nodeBytesMax, pathLengthMax, pathsMax, replicasMax } = WIRE_LIMITS;

const checkpoint = shape(6, { seq, stateDigest: digest });
export type Checkpoint = Message<"checkpoint", typeof checkpoint.fields>;
const checkpointCodec = codecOf<Checkpoint>({ checkpoint }, { depthMax: 2, itemsMax: 8 });
export type CheckpointVotes = readonly Claimed<Checkpoint>[];
export const checkpoints: Field<CheckpointVotes> = list(
  claimed<Checkpoint>(() => checkpointCodec, "checkpoint"),
  replicasMax,
);

/** PBFT and own/host share these messages. */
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
