import { existsSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { CliError } from "@bft/cluster/base/errors";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { dirFlag, orNull } from "@bft/modules";
import { ClusterPaths, holdLifeline, loadCluster, lockHolder, takeLock } from "@bft/replica";

const UP_ENDS_WITHIN_MS = 10_000;
const END_POLL_MS = 20;
const DOWN_POLL_MS = 300;

/**
 * Only one command at a time may create, start or change a cluster.
 * A second one would delete the new keys of the first.
 */
export function lockCluster(dir: string): { release(): void } & Disposable {
  const paths = new ClusterPaths(dir);
  const lock = takeLock(paths.start);
  if (lock === null) {
    const next = `wait until it ends, or watch it with: bft dashboard${dirFlag(dir)}`;
    throw new CliError("already-running", `another command is starting or changing the cluster in ${dir}; ${next}`);
  }
  const release = () => {
    lock.release();
    // `rmdirSync` fails unless the folder is empty, so this never deletes a cluster.
    orNull(() => rmdirSync(paths.dir));
  };
  return { release, [Symbol.dispose]: release };
}

export async function changeAlone<T>(cluster: Cluster, change: (present: Cluster) => Promise<T>): Promise<T> {
  const { dir } = cluster;
  using _lock = lockCluster(dir);
  const config = await loadCluster(dir);
  if (config.clusterId !== cluster.config.clusterId)
    throw new CliError("members-changed", `another command has just changed the members of the cluster in ${dir}; try again`);
  return await change({ dir, config });
}

/** Stops waiting after a while, because a suspended `bft up` would never end. */
export async function waitUntilUpEnds(dir: string): Promise<void> {
  const paths = new ClusterPaths(dir);
  for (let waitedMs = 0; waitedMs < UP_ENDS_WITHIN_MS; waitedMs += END_POLL_MS) {
    const lifeline = await holdLifeline(dir, () => undefined);
    lifeline?.close();
    if (lifeline === null && lockHolder(paths.start) === null) return;
    await setTimeout(END_POLL_MS);
  }
}

function downMark(dir: string): string {
  return path.join(dir, "down-asked");
}

/** Tells `bft up` to exit. It would otherwise keep watching a stopped cluster. */
export function requestDown(dir: string): void {
  writeFileSync(downMark(dir), "", { mode: 0o600 });
}

export function watchDown(dir: string, onAsked: () => void) {
  rmSync(downMark(dir), { force: true });
  const isAsked = () => existsSync(downMark(dir));
  const timer = setInterval(() => isAsked() && onAsked(), DOWN_POLL_MS);
  return { isAsked, [Symbol.dispose]: () => clearInterval(timer) };
}
