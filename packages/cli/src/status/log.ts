// Lines up the replicas' latest batches by sequence number. Only batches that two replicas both remember are compared:
// a replica that is behind, or that has a batch only as a part of a checkpoint, differs from nobody.

import { misuse } from "@bft/basics/cli-error";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { ClusterWatch } from "@bft/cluster/look/cluster-watch";
import { askForLogs, type ReplicaLog } from "@bft/cluster/look/logs";
import { isDag } from "@bft/cluster/model/dag";
import type { ClusterFacts, ClusterModel } from "@bft/cluster/model/model";
import { ascending, groupBy } from "@bft/core";
import { noLogText } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";
import { type Skip, skipOf } from "@bft/observe/account";
import type { RecentBatch } from "@bft/replica";

const ROWS = 10;

/** `skipped` has the first requests of the batch that had no effect. */
type ExecutedEntry = Readonly<{ kind: "executed"; skipped?: readonly Skip[] }> & Omit<RecentBatch, "seq" | "skipped">;

/** What one replica has at one sequence number. With `in-state`, it has the batch's effect, but not the batch. */
export type LogEntry = Readonly<{ replica: number } & (ExecutedEntry | { kind: "not-yet" | "in-state" | "unknown" })>;

/** One sequence number, with an entry for each replica. */
export interface LogRow {
  readonly seq: number;
  /** True if replicas have executed different batches, or got different results. */
  readonly differs: boolean;
  readonly entries: readonly LogEntry[];
}

/** The field `log` of `bft status --log --json`. */
export interface ComparedLogs {
  readonly replicas: readonly Omit<ReplicaLog, "batches">[];
  readonly rows: readonly LogRow[];
}

export function refuseWithoutOwnLog({ hasNodes, protocol }: ClusterFacts): void {
  if (hasNodes) throw misuse("--log works only for bft's own replicas, and this cluster runs nodes; omit --log");
  if (classicNamed(protocol) !== null) throw misuse(`--log: ${noLogText(protocol)}; omit --log`);
}

export async function logsOf(model: ClusterModel): Promise<ComparedLogs> {
  return compareLogs(await askForLogs(model), !isDag(model.facts.protocol));
}

/** Adds the fork that the logs show to the model, and saves it. */
export function withLoggedFork(cluster: Cluster, model: ClusterModel, { rows }: ComparedLogs): ClusterModel {
  const executed = rows.flatMap(({ seq, entries }) =>
    versionsIn(entries).flatMap((same, version) => same.map(({ replica }) => ({ id: replica, seq, digest: `${version}` }))),
  );
  const watch = new ClusterWatch(cluster, model);
  watch.see({ kind: "logs", atMs: model.nowMs, executed });
  return watch.model;
}

/**
 * Keeps the latest rows that have an operation, and the first row that differs.
 * @param showsRepeats false for a DAG, in which several blocks normally carry the same request
 */
export function compareLogs(logs: readonly ReplicaLog[], showsRepeats = true): ComparedLogs {
  const numbers = ascending(new Set(logs.flatMap(({ batches }) => batches.map(({ seq }) => seq))));
  const all = numbers.map((seq) => rowAt(seq, logs));
  const isShown = ({ fate }: Skip) => showsRepeats || fate.kind !== "repeat";
  const hasOperation = ({ entries }: LogRow) =>
    entries.some((entry) => entry.kind === "executed" && (entry.count > 0 || entry.skipped?.some(isShown)));
  const latest = all.filter(hasOperation).slice(-ROWS);
  const firstDifferent = all.find(({ differs }) => differs);
  return {
    replicas: logs.map(({ batches: _, ...replica }) => replica),
    rows: all.filter((row) => row === firstDifferent || latest.includes(row)),
  };
}

function rowAt(seq: number, logs: readonly ReplicaLog[]): LogRow {
  const entries = logs.map((log) => entryAt(seq, log));
  return { seq, differs: versionsIn(entries).length > 1, entries };
}

function entryAt(seq: number, { id: replica, lastExecuted, batches }: ReplicaLog): LogEntry {
  if (lastExecuted === null) return { replica, kind: "unknown" };
  if (seq > lastExecuted) return { replica, kind: "not-yet" };
  const batch = batches.findLast((each) => each.seq === seq);
  if (batch === undefined) return { replica, kind: "in-state" };
  const { digest, count, operations, skipped } = batch;
  return {
    replica,
    kind: "executed",
    digest,
    count,
    operations,
    ...(skipped && { skipped: skipped.map((each) => skipOf(each)) }),
  };
}

/** Groups the replicas that have executed the same batch with the same results. */
export function versionsIn(entries: readonly LogEntry[]): readonly (readonly LogEntry[])[] {
  const executed = entries.filter((entry) => entry.kind === "executed");
  return [...groupBy(executed, ({ digest, count, operations }) => JSON.stringify([digest, count, operations])).values()];
}
