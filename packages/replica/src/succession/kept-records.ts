import { existsSync, renameSync, symlinkSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { type ClusterConfig, isSpread } from "../cluster/config.js";
import { ClusterPaths } from "../cluster/paths.js";
import { linkAt, unfinishedFor } from "../text.js";

/**
 * The operator's folder has copies of the replicas' records. Moves the copies of each leaving replica aside, because the next
 * replica with the same id would overwrite them. The call can be repeated after a crash.
 */
export function keepRecords(paths: ClusterPaths, last: ClusterConfig, next: ClusterConfig): void {
  if (!isSpread(last) || !existsSync(paths.operatorKey)) return;
  for (const { id, publicKey } of last.replicas) {
    const kept = `${paths.replica(id)}-${publicKey.slice(0, 8)}`;
    if (next.replicas[id]?.publicKey === publicKey || existsSync(kept) || !existsSync(paths.replica(id))) continue;
    moveRecords(paths, next, id, kept);
  }
}

/** Without this limit, a liar could fill our disk: it could claim to lose its disk again and again. */
const LOST_DISKS_MAX = 4;

/** Moves the operator's copies aside after a replica has lost its disk. */
export function keepLostRecords(paths: ClusterPaths, config: ClusterConfig, id: number): void {
  const names = Array.from({ length: LOST_DISKS_MAX }, (_, index) => `${paths.replica(id)}-lost-${index + 1}`);
  const free = names.find((name) => !existsSync(name));
  if (free !== undefined) moveRecords(paths, config, id, free);
}

function moveRecords(paths: ClusterPaths, { earlier }: ClusterConfig, id: number, to: string): void {
  for (const index of earlier.keys()) {
    const before = new ClusterPaths(paths.earlier(index + 1));
    redirect(before.trace(id), paths.trace(id), to);
    redirect(before.recording(id), paths.recording(id), to);
  }
  renameSync(paths.replica(id), to);
}

/** If `link` leads to `target`, makes it lead to the same name in the folder `to`. */
function redirect(link: string, target: string, to: string): void {
  const linkTo = (path: string) => relative(dirname(link), path);
  if (linkAt(link) !== linkTo(target)) return;
  using unfinished = unfinishedFor(link);
  symlinkSync(linkTo(join(to, basename(target))), unfinished.path);
  renameSync(unfinished.path, link);
}
