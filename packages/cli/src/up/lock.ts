import { existsSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { ClusterPaths, dirFlag, holdLifeline, loadCluster, lockHolder, orNull, takeLock } from "@bft/replica";
import type { Cluster } from "../cluster/cluster.js";
import { CliError } from "../command-line/errors.js";

/** Maximum time that `bft down` waits for a `bft up` to end. */
const END_TIMEOUT_MS = 10_000;
const END_POLL_MS = 20;
/** How often `bft up` checks whether it should end. */
const DOWN_POLL_MS = 300;

/**
 * Until the lock is released, no other command can create, start or change the cluster. Such a command would mistake the keys of new
 * replicas for leftovers of an interrupted command, and delete them.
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
    // Remove the folder if it is empty. If it contains a cluster, `rmdirSync` fails and the folder stays.
    orNull(() => rmdirSync(paths.dir));
  };
  return { release, [Symbol.dispose]: release };
}

/** Calls `change` while holding the cluster's lock. @throws CliError if another command holds the lock, or has just changed the members */
export async function changeAlone<T>(cluster: Cluster, change: (present: Cluster) => Promise<T>): Promise<T> {
  const { dir } = cluster;
  using _lock = lockCluster(dir);
  const config = await loadCluster(dir);
  if (config.clusterId !== cluster.config.clusterId)
    throw new CliError("members-changed", `another command has just changed the members of the cluster in ${dir}; try again`);
  return await change({ ...cluster, config });
}

/** Waits until no `bft up` is using the cluster. There is a time limit, because a `bft up` process could be suspended. */
export async function waitUntilUpEnds(dir: string): Promise<void> {
  const paths = new ClusterPaths(dir);
  for (let waitedMs = 0; waitedMs < END_TIMEOUT_MS; waitedMs += END_POLL_MS) {
    const lifeline = await holdLifeline(dir, () => undefined);
    lifeline?.close();
    if (lifeline === null && lockHolder(paths.start) === null) return;
    await setTimeout(END_POLL_MS);
  }
}

function downMark(dir: string): string {
  return path.join(dir, "down-asked");
}

/** Tells a running `bft up` to exit. In the foreground, `bft up` would otherwise keep watching a stopped cluster. */
export function requestDown(dir: string): void {
  writeFileSync(downMark(dir), "", { mode: 0o600 });
}

export type DownWatch = ReturnType<typeof watchDown>;

/** `asked` settles when the user next runs `bft down`. */
export function watchDown(dir: string) {
  rmSync(downMark(dir), { force: true });
  const isAsked = () => existsSync(downMark(dir));
  let timer: NodeJS.Timeout | undefined;
  const asked = new Promise<void>((resolve) => {
    timer = setInterval(() => isAsked() && resolve(), DOWN_POLL_MS);
  });
  return { asked, isAsked, [Symbol.dispose]: () => clearInterval(timer) };
}
