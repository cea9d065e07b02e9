import { CliError, reasonOf } from "@bft/basics/cli-error";
import {
  afterInterruptedChange,
  type ClusterConfig,
  metricsUrl,
  type ReplayProgress,
  refuseIfRunningElsewhere,
  requireThreads,
  startReplica,
  stopReplica,
} from "@bft/replica";
import { type Cluster, newMembers } from "../../folder/cluster.ts";
import type { StartedReplica, StartOutcome, StartReport } from "../start.ts";

/** `signal` stops the replicas that are still starting. Throws if no replica comes up. */
export async function startAllReplicas(
  { dir, config }: Cluster,
  command: readonly string[],
  report?: StartReport,
  signal?: AbortSignal,
): Promise<StartOutcome> {
  await refuseIfRunningElsewhere(dir, config);
  requireThreads(config.replicas.length);
  let started: StartedReplica[] = [];
  const failed: { id: number; why: string }[] = [];
  const start = (replicas: ClusterConfig["replicas"]) =>
    replicas.map(async ({ id, host, port }) => {
      try {
        const onReplay = (progress: ReplayProgress) => report?.onReplay(id, progress);
        const { pid, recovers } = await startReplica({ dir, id, command, onReplay, ...(signal && { signal }) });
        const replica = { id, pid, address: `${host}:${port}`, metrics: metricsUrl(config, id), recovers };
        started.push(replica);
        report?.onStarted(replica);
        // Failures are held back until the first replica is up, so that the user gets only one error if none comes up.
        if (started.length === 1) for (const { why } of failed) report?.onFailed(why);
      } catch (error) {
        if (signal?.aborted) return;
        const why = reasonOf(error);
        failed.push({ id, why });
        if (started.length > 0) report?.onFailed(why);
      }
    });
  await Promise.all(start(config.replicas));
  // If the cluster stopped during a change of the members, start the new members in place of the old ones.
  const next = started.length === 0 || signal?.aborted ? config : await afterInterruptedChange(dir, config).catch(() => config);
  const added = newMembers(config, next);
  await Promise.all(added.map((id) => stopReplica(dir, id)));
  started = started.filter(({ id }) => !added.includes(id));
  await Promise.all(start(next.replicas.filter(({ id }) => added.includes(id))));
  const [first] = failed;
  if (started.length === 0 && first !== undefined) throw new CliError("start-failed", `no replica could start; ${first.why}`);
  const byId = (a: { id: number }, b: { id: number }) => a.id - b.id;
  return { started: started.sort(byId), failed: failed.sort(byId) };
}
