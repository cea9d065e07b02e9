import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { makeFolder, textIfThere } from "@bft/basics/files";
import { idsOf, replicasNamed } from "@bft/basics/format";
import { mostMissing, stakeOf } from "@bft/core";
import { hasTrackedWrites, isTraced, requireOwnFolder, slowDiskWords } from "@bft/nodes/faults";
import { ClusterPaths, contentOf, removeOwn, replicaProcess } from "@bft/replica";
import type { Cluster } from "../../folder/cluster.ts";
import { lookAt } from "../../look/look.ts";

// The disk faults of our own replicas.

const traceOf = (dir: string, id: number) => join(new ClusterPaths(dir).replica(id), "writes.log");

/** The words to put before the replica's command. It writes its log with `pwrite`, so strace needs no paths. */
export function slowedBy({ dir }: Cluster, id: number, delayMs: number): readonly string[] {
  const trace = traceOf(dir, id);
  makeFolder(new ClusterPaths(dir).replica(id));
  writeFileSync(trace, "", { mode: 0o600 });
  return slowDiskWords({ delayMs, trace, paths: [] });
}

/** @param pid of a replica or a node on this host */
export function hasSlowDisk(pid: number): boolean {
  return hasTracer(pid) && !hasTrackedWrites(pid);
}

export function hasTracer(pid: number | null): boolean {
  return pid !== null && isTraced(textIfThere(`/proc/${pid}/status`) ?? "");
}

/** Null unless the replica runs with a slow disk. */
export function diskTraceOf({ dir }: Cluster, id: number): string | null {
  const found = replicaProcess(dir, id);
  return found !== null && hasSlowDisk(found.pid) ? traceOf(dir, id) : null;
}

/**
 * The cluster can hold real data, so a wipe needs proof that enough replicas still have theirs.
 * A replica without data counts against f. A silent one can also use the budget for crashes.
 */
export async function refuseRiskyWipe(cluster: Cluster, ids: readonly number[]): Promise<void> {
  for (const id of ids) requireOwnFolder(cluster.dir, new ClusterPaths(cluster.dir).replica(id));
  const { replicas, facts } = await lookAt(cluster);
  const lacking = idsOf(replicas.filter(({ id, status }) => ids.includes(id) || status?.machine.abstaining !== null));
  const empty = lacking.filter((id) => ids.includes(id) || replicas[id]?.status !== null);
  const refusal = (why: string) => new ClusterError("not-now", `${replicasNamed(ids)} cannot be wiped now, because ${why}`);
  const budget = facts.crashes ? `f + c = ${facts.faults} + ${facts.crashes}` : `f = ${facts.faults}`;
  if (stakeOf(facts, lacking) > mostMissing(facts))
    throw refusal(`${replicasNamed(lacking)} would be silent or without data, but ${budget}`);
  if (stakeOf(facts, empty) > facts.faults)
    throw refusal(`${replicasNamed(empty)} would be without data, but f = ${facts.faults}`);
}

/** The replica must be down. What it has recorded for people and checkers stays. */
export function wipe({ dir }: Cluster, id: number): void {
  const paths = new ClusterPaths(dir);
  makeFolder(paths.replica(id));
  const records = [paths.trace(id), paths.recording(id), paths.textLog(id)];
  const isKept = (path: string) => path === paths.replica(id) || records.some((each) => path.startsWith(each));
  removeOwn(contentOf(dir, paths.replica(id)).own.filter(({ path }) => !isKept(path)));
}
