// Lines up the replicas' latest batches by sequence number. Each replica answers from a bounded list in its memory, so
// the cost doesn't grow with the log. Only batches that two replicas both remember are compared: a replica that is
// behind, or that has a batch only as a part of a checkpoint, differs from nobody.

import { misuse } from "@bft/basics/cli-error";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { rememberFork } from "@bft/cluster/look/fork-memory";
import { withForkInLogs } from "@bft/cluster/model/fork";
import type { ClusterFacts, ClusterModel, Observation } from "@bft/cluster/model/model";
import { observe } from "@bft/cluster/model/observe";
import { ascending, groupBy } from "@bft/core";
import { noLogText } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";
import { AdminClient, type RecentBatch } from "@bft/replica";

const ROWS = 10;

/** A replica's answer. `lastExecuted` is null if it gave none. */
export interface ReplicaLog {
  readonly id: number;
  readonly state: "up" | "lying" | "down" | "paused" | "no answer";
  readonly lastExecuted: number | null;
  readonly batches: readonly RecentBatch[];
}

/** What one replica has at one sequence number. With `in-state`, it has the batch's effect, but not the batch. */
export type LogEntry = Readonly<
  { replica: number } & (({ kind: "executed" } & Omit<RecentBatch, "seq">) | { kind: "not-yet" | "in-state" | "unknown" })
>;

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

export async function logsOf({ facts, replicas }: ClusterModel): Promise<ComparedLogs> {
  return compareLogs(await Promise.all(replicas.map((replica) => askForLog(facts.dir, replica))));
}

/** Adds the fork that the logs show to the model, and saves it. */
export function withLoggedFork(cluster: Cluster, model: ClusterModel, { rows }: ComparedLogs): ClusterModel {
  const executed = rows.flatMap(({ seq, entries }) =>
    versionsIn(entries).flatMap((same, version) => same.map(({ replica }) => ({ id: replica, seq, digest: `${version}` }))),
  );
  return observe(model, rememberFork(cluster, withForkInLogs(model, executed).fork));
}

async function askForLog(dir: string, { id, answers, process, status }: Observation): Promise<ReplicaLog> {
  const log = answers ? await AdminClient.use(dir, id, (admin) => admin.ask("log", {})).catch(() => null) : null;
  if (log !== null) return { id, state: status?.behaviour ? "lying" : "up", ...log };
  const state = process === "down" || process === "paused" ? process : "no answer";
  return { id, state, lastExecuted: null, batches: [] };
}

/** Keeps the latest rows that have an operation, and the first row that differs. */
export function compareLogs(logs: readonly ReplicaLog[]): ComparedLogs {
  const numbers = ascending(new Set(logs.flatMap(({ batches }) => batches.map(({ seq }) => seq))));
  const all = numbers.map((seq) => rowAt(seq, logs));
  const hasOperation = ({ entries }: LogRow) => entries.some((entry) => entry.kind === "executed" && entry.count > 0);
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
  const { digest, count, operations } = batch;
  return { replica, kind: "executed", digest, count, operations };
}

/** Groups the replicas that have executed the same batch with the same results. */
export function versionsIn(entries: readonly LogEntry[]): readonly (readonly LogEntry[])[] {
  const executed = entries.filter((entry) => entry.kind === "executed");
  return [...groupBy(executed, ({ digest, count, operations }) => JSON.stringify([digest, count, operations])).values()];
}
