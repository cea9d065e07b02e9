import { bft } from "@bft/basics/commands";
import { dirFlag, ignoring, orNull, reasonOf, systemCode, userNamed } from "@bft/basics/errors";
import { replicasNamed } from "@bft/basics/format";
import { ascending, distinct, truthy } from "@bft/core";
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
import type { Cluster } from "../folder/cluster.ts";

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

/**
 * What `stopEverything` has achieved. `left` has a clause for each process that is still there.
 * `hadSupervisor` is true if a supervisor of nodes was found that could not be asked which of them were running.
 */
export type StopOutcome = Readonly<{ stopped: readonly number[]; hadSupervisor: boolean; left: readonly string[] }>;

/** Goes on after a failure, and also ends the processes that the cluster's files no longer name. */
export async function stopEverything({ dir }: InFolder): Promise<StopOutcome> {
  const stopped: number[] = [];
  const left: string[] = [];
  // Where a permission is missing, the search below finds the processes, and says more about them.
  const whyFailed = (error: unknown) => (systemCode(error) === "EACCES" ? null : reasonOf(error));
  const note = (error: unknown) => void left.push(...truthy([whyFailed(error)]));
  const replicas = (orNull(() => idsIn(dir)) ?? []).map(async (id) => {
    const isOfOthers = (replicaProcess(dir, id)?.otherUser ?? null) !== null;
    if (!isOfOthers && (await stopReplica(dir, id, "stop-too"))) stopped.push(id);
  });
  await Promise.all(replicas.map((stopping) => stopping.catch(note)));
  const whyNodesStay = await stopNodes(dir).then((ids) => void stopped.push(...ids), whyFailed);
  const strays = processesOf(dir);
  for (const stray of strays.filter(canSignal)) {
    if (!(await endProcess(stray, "SIGKILL")))
      left.push(`process ${stray.pid} was killed, but has not ended, perhaps because its disk hangs`);
    else if (stray.replica !== null) stopped.push(stray.replica);
  }
  left.push(...truthy([whyOutOfReach(dir, strays)]));
  const hadSupervisor = strays.some(({ replica }) => replica === null);
  return {
    stopped: ascending(distinct(stopped)),
    hadSupervisor,
    left: distinct(truthy([...left, !hadSupervisor && whyNodesStay])),
  };
}

function canSignal({ uid }: ClusterProcess): boolean {
  return [0, uid].includes(process.getuid?.() ?? 0);
}

/** Names the processes of a cluster that belong to another user. Null if there are none. */
export function whyOutOfReach(dir: string, processes = processesOf(dir)): string | null {
  const others = processes.filter((each) => !canSignal(each));
  const [first] = others;
  if (first === undefined) return null;
  const name = first.replica === null ? "the supervisor of the nodes" : `replica ${first.replica}`;
  if (others.length === 1) return `${name} ${otherUserText(dir, first)}`;
  const ids = ascending(others.flatMap(({ replica }) => replica ?? []));
  return `${replicasNamed(ids)} run as ${userNamed(first.uid)}; to stop them: sudo ${bft`down`}${dirFlag(dir)}`;
}
