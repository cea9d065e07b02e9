import { existsSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname, relative } from "node:path";
import { type ClusterConfig, isSpread } from "../cluster/config.js";
import { ClusterPaths } from "../cluster/paths.js";
import { linkAt } from "../text.js";

/**
 * On several machines, the operator's folder has copies of the replicas' records. Moves the copies of each leaving replica to a separate
 * folder, and updates the links in the folders of earlier clusters. Otherwise, the next replica with the same id would overwrite the
 * copies. It is harmless to repeat this call after a crash.
 */
export function keepRecords(paths: ClusterPaths, last: ClusterConfig, next: ClusterConfig): void {
  if (!isSpread(last) || !existsSync(paths.operatorKey)) return;
  for (const { id, publicKey } of last.replicas) {
    const kept = `${paths.replica(id)}-${publicKey.slice(0, 8)}`;
    if (next.replicas[id]?.publicKey === publicKey || existsSync(kept) || !existsSync(paths.replica(id))) continue;
    moveRecords(paths, next, id, kept);
  }
}

/** We keep the copies of at most this many lost disks per replica, because a liar could claim to lose its disk again and again. */
const LOST_DISKS_MAX = 4;

/** Call this if a replica has lost its disk and has begun new records. Moves the operator's copies of the old records aside. */
export function keepLostRecords(paths: ClusterPaths, config: ClusterConfig, id: number): void {
  const names = Array.from({ length: LOST_DISKS_MAX }, (_, index) => `${paths.replica(id)}-lost-${index + 1}`);
  const free = names.find((name) => !existsSync(name));
  if (free !== undefined) moveRecords(paths, config, id, free);
}

function moveRecords(paths: ClusterPaths, { earlier }: ClusterConfig, id: number, to: string): void {
  for (const index of earlier.keys()) {
    const before = new ClusterPaths(paths.earlier(index + 1));
    redirect(before.trace(id), paths.trace(id), paths.replica(id), to);
    redirect(before.recording(id), paths.recording(id), paths.replica(id), to);
  }
  renameSync(paths.replica(id), to);
}

/** If `link` leads to `target`, which is in the folder `from`, changes `link` to lead to the same place in the folder `to`. */
function redirect(link: string, target: string, from: string, to: string): void {
  const linkTo = (path: string) => relative(dirname(link), path);
  if (linkAt(link) !== linkTo(target)) return;
  const unfinished = `${link}.new-${process.pid}`;
  rmSync(unfinished, { force: true });
  symlinkSync(linkTo(`${to}/${relative(from, target)}`), unfinished);
  renameSync(unfinished, link);
}
