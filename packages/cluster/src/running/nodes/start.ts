import { addressOf, askNodes, type NodeCluster, startNodes } from "@bft/nodes";
import type { StartedReplica, StartOutcome, StartReport } from "../start.ts";

/** Throws unless a quorum comes up. */
export async function startAllNodes(
  cluster: NodeCluster,
  command: readonly string[],
  report?: StartReport,
  signal?: AbortSignal,
): Promise<StartOutcome> {
  const { dir } = cluster;
  try {
    await startNodes(dir, command, signal);
  } catch (error) {
    if (signal?.aborted) return { started: [], failed: [] };
    throw error;
  }
  const [{ nodes }, warnings] = await Promise.all([askNodes(dir, "look", null), askNodes(dir, "warnings", null)]);
  const started: StartedReplica[] = [];
  const failed: { id: number; why: string }[] = [];
  for (const { replica: id, pid, process, failure, whyDown, log } of nodes) {
    const recovers = process === "running" ? null : "it takes no part yet";
    if (pid !== null && failure === null)
      started.push({ id, pid, address: addressOf(cluster.config, id), metrics: null, recovers });
    else failed.push({ id, why: `replica ${id} did not start: ${failure ?? whyDown ?? "it was killed"}; see ${log}` });
  }
  for (const replica of started) report?.onStarted(replica);
  for (const text of [...failed.map(({ why }) => why), ...warnings]) report?.onFailed(text);
  return { started, failed };
}
