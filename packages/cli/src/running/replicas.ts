import { CliError, reasonOf } from "@bft/cluster/base/errors";
import { prefixed } from "@bft/cluster/base/text";
import { type AnyCluster, type Cluster, isNodes, newMembers } from "@bft/cluster/folder/cluster";
import { replayText } from "@bft/cluster/model/absence";
import { type QuorumSystem, stakeOfOne } from "@bft/core";
import { addressOf, askNodes, killNodes, type NodeCluster, startNodes, stopNodes } from "@bft/nodes";
import {
  afterInterruptedChange,
  type ClusterConfig,
  killReplica,
  metricsUrl,
  type ReplayProgress,
  refuseIfRunningElsewhere,
  replicasIn,
  type StartedProcess,
  startReplica,
  stopReplica,
} from "@bft/replica";
import { REPLICA_COMMAND, SUPERVISOR_COMMAND } from "../command-line/bundled.js";
import type { Output } from "../command-line/output.js";
import { span } from "../terminal/line.js";

interface StartedReplica extends StartedProcess {
  readonly id: number;
  readonly address: string;
  readonly metrics: string | null;
}

/** Which replicas have started, and why the others have not. Both lists are ordered by id. */
export interface StartOutcome {
  readonly started: readonly StartedReplica[];
  readonly failed: readonly { readonly id: number; readonly why: string }[];
}

/** `signal` stops the replicas that are still starting. Throws if no replica comes up. */
export async function startAll(cluster: AnyCluster, report?: StartReport, signal?: AbortSignal): Promise<StartOutcome> {
  if (isNodes(cluster)) return startAllNodes(cluster, report, signal);
  const { dir, config } = cluster;
  await refuseIfRunningElsewhere(dir, config);
  let started: StartedReplica[] = [];
  const failed: { id: number; why: string }[] = [];
  const start = (replicas: ClusterConfig["replicas"]) =>
    replicas.map(async ({ id, host, port }) => {
      try {
        const onReplay = (progress: ReplayProgress) => report?.onReplay(id, progress);
        const { pid, recovers } = await startReplica({ dir, id, command: REPLICA_COMMAND, onReplay, ...(signal && { signal }) });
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

/** Throws unless a quorum comes up. */
async function startAllNodes(cluster: NodeCluster, report?: StartReport, signal?: AbortSignal): Promise<StartOutcome> {
  const { dir } = cluster;
  try {
    await startNodes(dir, SUPERVISOR_COMMAND, signal);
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

/** Tells the user how the start of the replicas is going, until `end` is called. */
export interface StartReport {
  /** Resolves once a quorum is up and need not recover. */
  readonly quorumUp: Promise<void>;
  onReplay(id: number, progress: ReplayProgress): void;
  onStarted(replica: StartedReplica): void;
  onFailed(why: string): void;
  end(): void;
}

export function startReport(output: Output, system: QuorumSystem, shows: "all" | "problems"): StartReport {
  let missing = system.quorum;
  let hasEnded = false;
  let reachQuorum = () => {};
  const quorumUp = new Promise<void>((resolve) => {
    reachQuorum = resolve;
  });
  const note = replayNotes(output);
  return {
    quorumUp,
    onReplay(id: number, progress: ReplayProgress): void {
      if (!hasEnded) note(id, progress);
    },
    onStarted({ id, address, metrics, recovers }: StartedReplica): void {
      if (recovers === null) missing -= stakeOfOne(system, id);
      if (missing <= 0) reachQuorum();
      if (hasEnded || (shows === "problems" && recovers === null)) return;
      const up = `replica ${id} is up on ${address}${prefixed(", metrics at ", metrics)}`;
      output.lines([[span(up), span(prefixed("; it has to recover: ", recovers), "warn")]]);
    },
    onFailed(why: string): void {
      if (!hasEnded) output.warn(why);
    },
    end(): void {
      hasEnded = true;
    },
  };
}

const REPLAY_EVERY_MS = 2000;

export function replayNotes(output: Output): (id: number, progress: ReplayProgress) => void {
  const reportedAt = new Map<number, number>();
  const beganAt = performance.now();
  return (id, progress) => {
    const now = performance.now();
    if (now - (reportedAt.get(id) ?? beganAt) < REPLAY_EVERY_MS) return;
    reportedAt.set(id, now);
    output.hint(replayText(id, progress));
  };
}

/**
 * Stops all replicas, even new ones that have not joined the cluster yet. Returns the ids of those that were running.
 */
export async function stopAll({ dir }: Pick<Cluster, "dir">): Promise<number[]> {
  const ids = replicasIn(dir);
  const ran = await Promise.all(ids.map((id) => stopReplica(dir, id, "stop-too")));
  return [...ids.filter((_, index) => ran[index]), ...(await stopNodes(dir))];
}

export async function killAll({ dir }: Pick<Cluster, "dir">): Promise<void> {
  await Promise.all(replicasIn(dir).map((id) => killReplica(dir, id)));
  await killNodes(dir);
}
