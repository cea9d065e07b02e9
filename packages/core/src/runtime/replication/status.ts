import type { MessageBase } from "../../base/messages.ts";
import { missingMarks } from "../earlier-releases/upgrade.ts";
import type { MachineStatus } from "../machine.ts";
import type { ReplicaBase } from "./replica-base.ts";
import { namesOf } from "./request-pool.ts";

export function plainStatus(
  r: Pick<ReplicaBase<MessageBase>, "self" | "config" | "system" | "pool" | "lastExecuted" | "standing" | "state">,
  view: number,
  primary: number | null,
  { seq, stateDigest }: MachineStatus["checkpoint"],
  highWaterMark: number,
): MachineStatus {
  const notUpgraded = r.config.keepsEarlierRules === true ? null : missingMarks(r);
  return {
    view,
    primary,
    isPrimary: primary === r.self,
    viewChange: null,
    lastExecuted: r.lastExecuted,
    lowWaterMark: seq,
    highWaterMark,
    queued: r.pool.size,
    waiting: namesOf([...r.pool.requests()].map(({ message }) => message)),
    wants: [],
    checkpointVotes: [],
    checkpoint: { seq, stateDigest },
    abstaining: r.standing === "lost-votes" ? { until: null } : null,
    ...(notUpgraded !== null && { notUpgraded }),
    transfer: null,
    slots: [],
    quorum: r.system.quorum,
    retained: { slots: 0, votes: 0, requests: r.pool.size, batches: 0, viewChanges: 0, checkpointVotes: 0, snapshots: 1 },
  };
}
