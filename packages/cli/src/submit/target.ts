import { type AnyCluster, type Cluster, isNodes } from "@bft/cluster/folder/cluster";
import type { Classic } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";
import type { NodeCluster } from "@bft/nodes";

/** The kind of cluster that gets an operation. `bft submit` and the dashboard's prompt both choose by it. */
export type SubmitTarget = Readonly<
  | { kind: "nodes"; cluster: NodeCluster }
  | { kind: "replicas"; cluster: Cluster }
  | { kind: "single-shot"; cluster: Cluster; classic: Classic }
>;

export function targetOf(cluster: AnyCluster): SubmitTarget {
  if (isNodes(cluster)) return { kind: "nodes", cluster };
  const classic = classicNamed(cluster.config.protocol);
  return classic === null ? { kind: "replicas", cluster } : { kind: "single-shot", cluster, classic };
}
