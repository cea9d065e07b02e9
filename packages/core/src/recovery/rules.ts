import type { ReplicaId } from "../ids.js";
import type { Signed } from "../machine.js";
import { onCheckpoint, onStable, reasonToDropCheckpoint, reasonToDropStable } from "./checkpoint.js";
import type { StateMessage } from "./messages.js";
import type { Checkpointing, StateReason } from "./replica.js";
import { onFetchState, onStateNodes, reasonToDropNodes } from "./state-transfer.js";

export interface StateRule<M extends StateMessage> {
  reasonToDrop?(r: Checkpointing, message: M, from: ReplicaId): StateReason | null;
  on(r: Checkpointing, signed: Signed<M>, from: ReplicaId): void;
}

export const STATE_RULES: { readonly [M in StateMessage as M["kind"]]: StateRule<M> } = {
  checkpoint: { reasonToDrop: reasonToDropCheckpoint, on: onCheckpoint },
  "stable-checkpoint": { reasonToDrop: reasonToDropStable, on: onStable },
  "fetch-state": { on: onFetchState },
  "state-nodes": { reasonToDrop: reasonToDropNodes, on: onStateNodes },
};
