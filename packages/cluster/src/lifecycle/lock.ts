import { existsSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag, orNull } from "@bft/basics/errors";
import {
  ClusterPaths,
  dropLifeline,
  hasRun,
  holdLifeline,
  isElsewhere,
  type Lifeline,
  loadCluster,
  lockHolder,
  lookUpProcess,
  refuseOtherUser,
  refuseTaken,
  takeLock,
} from "@bft/replica";
import type { Cluster } from "../folder/cluster.ts";

const UP_ENDS_WITHIN_MS = 10_000;
const END_POLL_MS = 20;
const DOWN_POLL_MS = 300;

/**
 * Only one command at a time may create, start or change a cluster.
 * A second one would delete the new keys of the first.
 */
export function lockCluster(dir: string): { release(): void } & Disposable {
  const paths = new ClusterPaths(dir);
  // Other programs have files with these names, too, which must not pass for a damaged or an interrupted cluster.
  const converted = new ClusterPaths(paths.converted).config;
  const ofOthers = [paths.config, paths.copyOf(paths.config), paths.start, paths.downAsked, path.join(paths.dir, "up.sock")];
  refuseTaken(dir, existsSync(converted) && !hasRun(paths.converted) ? [...ofOthers, converted] : ofOthers);
  refuseOtherUser(dir);
  const isNewFolder = !existsSync(dir);
  const lock = takeLock(paths.start);
  if (lock === null) {
    const suspended = suspendedHolder(dir);
    if (suspended !== null) throw new CliError("already-running", suspended);
    const next = `wait until it ends, or watch it with: ${bft`dashboard`}${dirFlag(dir)}`;
    throw new CliError("already-running", `another command is starting or changing the cluster in ${dir}; ${next}`);
  }
  const release = () => {
    lock.release();
    // `rmdirSync` fails unless the folder is empty, so this never deletes a cluster.
    if (isNewFolder) orNull(() => rmdirSync(paths.dir));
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

/** Returns a message if a suspended command holds the lock of the cluster. */
function suspendedHolder(dir: string): string | null {
  const holder = lockHolder(new ClusterPaths(dir).start);
  if (holder === null || isElsewhere(holder) || lookUpProcess(holder.pid)?.paused !== true) return null;
  const what = `a command that starts or changes the cluster in ${dir} is suspended`;
  return `${what}; continue it with fg in its terminal, or end it with: kill -9 ${holder.pid}`;
}

async function isUpRunning(dir: string): Promise<boolean> {
  const lifeline = await holdLifeline(dir, () => undefined).catch(() => null);
  lifeline?.close();
  return lifeline !== null || orNull(() => lockHolder(new ClusterPaths(dir).start)) !== null;
}

/** Tells `bft up` to exit. It would otherwise go on starting replicas, or keep watching a stopped cluster. */
export async function requestDown(dir: string): Promise<void> {
  if (!(await isUpRunning(dir))) return;
  const isWritten = orNull(() => writeFileSync(new ClusterPaths(dir).downAsked, "", { mode: 0o600, flag: "a" })) !== null;
  // A full disk has no room for the file, but `bft up` also ends without its lifeline.
  if (!isWritten) orNull(() => dropLifeline(dir));
}

/** A command that is still there after `bft down`. If it is harmful, it could still start replicas. */
export type Survivor = Readonly<{ text: string; isHarmful: boolean }>;

/** Stops waiting after a while, because a suspended `bft up` would never end. */
export async function waitUntilUpEnds(dir: string): Promise<Survivor | null> {
  for (let waitedMs = 0; waitedMs < UP_ENDS_WITHIN_MS; waitedMs += END_POLL_MS) {
    if (!(await isUpRunning(dir))) return null;
    const text = suspendedHolder(dir);
    if (text !== null) return { text, isHarmful: true };
    await setTimeout(END_POLL_MS);
  }
  const holder = lockHolder(new ClusterPaths(dir).start);
  if (holder !== null) return { text: `another command (process ${holder.pid}) still changes the cluster`, isHarmful: true };
  dropLifeline(dir);
  return { text: "bft up has not ended, perhaps because it is suspended; it no longer controls the cluster", isHarmful: false };
}

/** Tells a `bft up` that it should end. */
export interface EndWatch extends Disposable {
  isDownAsked(): boolean;
  /** From now on, losing this lifeline is a reason to end, too. */
  follow(lifeline: Lifeline): void;
}

export function watchForEnd(dir: string, onEnd: () => void): EndWatch {
  const { downAsked } = new ClusterPaths(dir);
  rmSync(downAsked, { force: true });
  let lifeline: Lifeline | null = null;
  const isDownAsked = () => existsSync(downAsked);
  const timer = setInterval(() => (isDownAsked() || lifeline?.isInCharge() === false) && onEnd(), DOWN_POLL_MS);
  return {
    isDownAsked,
    follow(followed) {
      lifeline = followed;
    },
    [Symbol.dispose]: () => clearInterval(timer),
  };
}
