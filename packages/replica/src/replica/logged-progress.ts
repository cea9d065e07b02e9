import { CLOSED, DamageError, inheritedStateOf, type MachineStatus, type NamedLog, type SavedState } from "@bft/core";
import type { ClusterConfig } from "../cluster/config.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { readLogEnd } from "../disk/segmented-log.ts";
import { readSuperblock } from "../disk/superblock.ts";
import { ReplicaDisk } from "./replica-disk.ts";

/** How far a replica has got, according to its log. `isClosed` is false if its process was killed. */
export type LoggedProgress = Pick<MachineStatus, "lastExecuted" | "slots"> & { readonly isClosed: boolean };

/** Replays the log of a replica that doesn't run, and changes no file. Null if its log of this cluster is lost. */
export function loggedProgress(cluster: Readonly<{ dir: string; config: ClusterConfig }>, id: number): LoggedProgress | null {
  const { clusterId, earlier, durability } = cluster.config;
  const paths = new ClusterPaths(cluster.dir);
  const logs = readSuperblock(paths.replica(id))?.logs ?? [];
  const own = logs.find((log) => log.cluster === clusterId);
  if (own === undefined) return null;
  const disk = new ReplicaDisk(paths, id, cluster.config);
  if (!disk.logs().includes(own.name)) return null;

  const replayed = (log: NamedLog) => disk.read(log, () => beginningOf(log));
  function beginningOf(log: NamedLog): SavedState["state"] {
    if (log.cluster === (earlier[0] ?? clusterId)) return disk.initialState();
    const before = logs[logs.indexOf(log) - 1];
    return before === undefined ? disk.copiedState() : inheritedStateOf(replayed(before)).state;
  }
  try {
    const { lastExecuted, slots } = replayed(own).inspect();
    return { lastExecuted, slots, isClosed: readLogEnd(disk.logFolder(own.name), durability).boot === CLOSED };
  } catch (error) {
    if (error instanceof DamageError) return null;
    throw error;
  }
}
