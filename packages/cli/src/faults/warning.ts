import { replicasThat } from "@bft/basics/format";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { savedFork } from "@bft/cluster/look/fork-memory";
import { BRIEFLY_MS } from "@bft/cluster/look/look";
import { faultWarnings, forkWarnings } from "@bft/cluster/model/fault-count";
import { faultList } from "@bft/cluster/model/fault-list";
import type { ClusterModel } from "@bft/cluster/model/model";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { hasSlowDisk } from "@bft/cluster/running/replicas/disk";
import { type Fork, isSpread } from "@bft/replica";
import type { Output } from "../command-line/output.ts";

const FAILED_LOOK_MS = 1_800;

/** Says so if the cluster now has more faults than its protocol tolerates, or if they have broken it. */
export async function warnOfExcess(cluster: RunningCluster, output: Output): Promise<void> {
  output.warn(...faultWarnings(await cluster.look(BRIEFLY_MS)));
}

/** Says so if some command has seen a fork. `seen` is one that this command could not save. */
export function warnOfFork(cluster: Cluster, output: Output, seen: Fork | null = null): void {
  const fork = savedFork(cluster) ?? seen;
  output.warn(...forkWarnings(fork, { dir: cluster.dir, isSpread: isSpread(cluster.config) }));
}

/** For a request that has failed. Never throws, because the caller already has an error to report. */
export function faultsNow(cluster: RunningCluster): Promise<readonly string[]> {
  return cluster
    .look(FAILED_LOOK_MS)
    .then((model) => [...faultList(model), ...slowDisks(model)])
    .catch(() => []);
}

function slowDisks({ replicas, facts }: ClusterModel): readonly string[] {
  const slow = facts.isSpread ? [] : replicas.filter(({ pid }) => pid !== null && hasSlowDisk(pid));
  return slow.length === 0 ? [] : [replicasThat(slow, "has a slow disk", "have slow disks")];
}
