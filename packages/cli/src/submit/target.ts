import { type AnyCluster, isNodes } from "@bft/cluster/folder/cluster";
import { classicNamed } from "@bft/core/protocols";

/** The kind of cluster that gets an operation. `bft submit` and the dashboard's prompt both choose by it. */
export type SubmitTarget = ReturnType<typeof targetOf>;

export function targetOf(cluster: AnyCluster) {
  if (isNodes(cluster)) return { kind: "nodes", cluster } as const;
  const classic = classicNamed(cluster.config.protocol);
  return classic === null ? ({ kind: "replicas", cluster } as const) : ({ kind: "single-shot", cluster, classic } as const);
}
