import { distinct, truthy } from "@bft/core";
import { ignoring, orNull, reasonOf } from "@bft/modules";
import { killNodes, stopNodes } from "@bft/nodes";
import {
  type ClusterProcess,
  endProcess,
  killReplica,
  type Lifeline,
  otherUserText,
  processesOf,
  replicaProcess,
  replicasIn,
  stopReplica,
} from "@bft/replica";
import type { Cluster } from "../folder/cluster.js";

type InFolder = Pick<Cluster, "dir">;

const idsIn = (dir: string) => ignoring(["ENOENT", "ENOTDIR"], () => replicasIn(dir)) ?? [];

/**
 * Stops all replicas, even new ones that have not joined the cluster yet. Returns the ids of those that were running.
 */
export async function stopAll({ dir }: InFolder): Promise<number[]> {
  const ids = idsIn(dir);
  const ran = await Promise.all(ids.map((id) => stopReplica(dir, id, "stop-too")));
  return [...ids.filter((_, index) => ran[index]), ...(await stopNodes(dir))];
}

export async function killAll({ dir }: InFolder): Promise<void> {
  await Promise.all(idsIn(dir).map((id) => killReplica(dir, id)));
  await killNodes(dir);
}

/**
 * Like `stopAll`, for a command that may have been suspended while a newer cluster took its place.
 * Returns null, and stops nothing, if the command is no longer in charge.
 * @param impatience when this resolves, the replicas that are still stopping are killed
 */
export async function stopOwn({ dir }: InFolder, lifeline: Lifeline, impatience: Promise<unknown>): Promise<number[] | null> {
  // List the processes before asking, and signal only those. Then a suspension at any later point does no harm.
  const found = idsIn(dir).map((id) => ({ id, running: replicaProcess(dir, id) }));
  if (!lifeline.isInCharge()) return null;
  void impatience.then(() => (lifeline.isInCharge() ? killAll({ dir }) : undefined)).catch(() => undefined);
  const stopping = found.map(async ({ id, running }) => {
    if (running === null || running.elsewhere || running.otherUser !== null) return [];
    const hasEnded = running.state !== "paused" && (await endProcess(running, "SIGINT"));
    if (!hasEnded) await endProcess(running, "SIGKILL");
    return id;
  });
  const [nodes, ...replicas] = await Promise.all([stopNodes(dir, lifeline.isInCharge), ...stopping]);
  return [...replicas.flat(), ...nodes];
}

/** What `stopEverything` has achieved. `left` has a clause for each process that is still there. */
export type StopOutcome = Readonly<{ stopped: readonly number[]; left: readonly string[] }>;

/** Goes on after a failure, and also ends the processes that the cluster's files no longer name. */
export async function stopEverything({ dir }: InFolder): Promise<StopOutcome> {
  const stopped: number[] = [];
  const left: string[] = [];
  const note = (error: unknown) => void left.push(reasonOf(error));
  // If the folder can't be read, the search below finds its processes.
  const replicas = (orNull(() => idsIn(dir)) ?? []).map(async (id) => {
    if (await stopReplica(dir, id, "stop-too")) stopped.push(id);
  });
  await Promise.all(replicas.map((stopping) => stopping.catch(note)));
  const whyNodesStay = await stopNodes(dir).then((ids) => void stopped.push(...ids), reasonOf);
  const strays = processesOf(dir);
  for (const stray of strays) {
    const why = await whyStays(dir, stray);
    if (why !== null) left.push(why);
    else if (stray.replica !== null) stopped.push(stray.replica);
  }
  const isExplained = strays.some(({ replica }) => replica === null);
  return { stopped: distinct(stopped).sort((a, b) => a - b), left: distinct(truthy([...left, !isExplained && whyNodesStay])) };
}

async function whyStays(dir: string, stray: ClusterProcess): Promise<string | null> {
  const name = stray.replica === null ? "the supervisor of the nodes" : `replica ${stray.replica}`;
  const self = process.getuid?.() ?? 0;
  if (self !== 0 && self !== stray.uid) return `${name} ${otherUserText(dir, stray)}`;
  const hasEnded = await endProcess(stray, "SIGKILL");
  return hasEnded ? null : `${name} (process ${stray.pid}) was killed, but has not ended, perhaps because its disk hangs`;
}
