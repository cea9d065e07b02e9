import { join } from "node:path";
import { namesIn } from "@bft/basics/files";
import { type Discarded, discardUnsynced, type TrackedDisk } from "@bft/nodes/faults";
import { ClusterPaths, markAsRebooted } from "@bft/replica";
import type { Cluster } from "../../folder/cluster.ts";

/** Only what a replica recovers from can lose data. What it records for people and checkers stays. */
export function trackedDiskOf({ dir }: Cluster, id: number): TrackedDisk {
  const folder = new ClusterPaths(dir).replica(id);
  const isData = (name: string) => /^(log-|record\.json)/.test(name);
  return { cluster: dir, folder, records: join(folder, "tracked"), ignored: [dir], isData };
}

/** A real power failure also changes the boot id, which tells a replica that it might have lost records. */
export function discardAndReboot(disk: TrackedDisk): Discarded {
  const discarded = discardUnsynced(disk);
  for (const name of namesIn(disk.folder)) if (name.startsWith("log-")) markAsRebooted(join(disk.folder, name));
  return discarded;
}
