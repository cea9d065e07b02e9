import type { ReplicaId } from "../../base/ids.ts";
import type { MessageBase, Signed } from "../../base/messages.ts";
import { onCheckpoint, onStable, reasonToDropCheckpoint, reasonToDropStable } from "./checkpoint.ts";
import type { StateMessage } from "./messages.ts";
import type { Checkpointing, StateReason } from "./replica.ts";
import { onFetchState, onStateNodes, reasonToDropNodes } from "./state-transfer.ts";

export interface Rule<R, M extends MessageBase, Reason> {
  reasonToDrop?(r: R, message: M, from: ReplicaId): Reason | null;
  on(r: R, signed: Signed<M>, from: ReplicaId): void;
}

export type RuleTable<R, All extends MessageBase, Reason> = { readonly [M in All as M["kind"]]: Rule<R, M, Reason> };

export const STATE_RULES: RuleTable<Checkpointing, StateMessage, StateReason> = {
  checkpoint: { reasonToDrop: reasonToDropCheckpoint, on: onCheckpoint },
  "stable-checkpoint": { reasonToDrop: reasonToDropStable, on: onStable },
  "fetch-state": { on: onFetchState },
  "state-nodes": { reasonToDrop: reasonToDropNodes, on: onStateNodes },
};
