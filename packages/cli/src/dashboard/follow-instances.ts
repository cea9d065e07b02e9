import { followInstances } from "@bft/cluster/classic/follow";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { classicNamed } from "@bft/core/protocols";
import type { InstanceRun } from "@bft/observe";

/** A trace can still add to a settled instance, so this many of the latest are judged at each look. */
const FRESH = 2;

/** Each call of `instances` returns the latest ones. Null unless the cluster runs a classic. */
export function instanceReader(cluster: Cluster): { instances(): readonly InstanceRun[] } | null {
  const classic = classicNamed(cluster.config.protocol);
  if (classic === null) return null;
  const read = followInstances(cluster, classic);
  let known: readonly InstanceRun[] = [];
  const latest = () => {
    const instances = read();
    const settled = known.slice(0, -FRESH).filter(({ isSettled }) => isSettled);
    known = instances
      .numbers()
      .flatMap((number) => settled.find(({ instance }) => instance === number) ?? instances.run(number) ?? []);
    return known;
  };
  return { instances: latest };
}
