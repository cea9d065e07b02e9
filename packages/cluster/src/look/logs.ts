import { AdminClient, type RecentBatch } from "@bft/replica";
import type { ClusterModel, Observation } from "../model/model.ts";

/** The latest batches that a replica has executed. `lastExecuted` is null if it gave no answer. */
export interface ReplicaLog {
  readonly id: number;
  readonly state: "up" | "lying" | "down" | "paused" | "no answer";
  readonly lastExecuted: number | null;
  readonly batches: readonly RecentBatch[];
}

/** Each replica answers from a bounded list in its memory, so the cost doesn't grow with the log. */
export function askForLogs({ facts, replicas }: ClusterModel, timeoutMs?: number): Promise<readonly ReplicaLog[]> {
  return Promise.all(replicas.map((replica) => askForLog(facts.dir, replica, timeoutMs)));
}

async function askForLog(dir: string, { id, answers, process, status }: Observation, timeoutMs?: number): Promise<ReplicaLog> {
  const log = answers ? await AdminClient.use(dir, id, (admin) => admin.ask("log", {}), timeoutMs).catch(() => null) : null;
  if (log !== null) return { id, state: status?.behaviour ? "lying" : "up", ...log };
  const state = process === "down" || process === "paused" ? process : "no answer";
  return { id, state, lastExecuted: null, batches: [] };
}
