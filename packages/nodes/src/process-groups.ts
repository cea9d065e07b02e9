import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { ClusterError, ignoring, reasonOf } from "@bft/basics/errors";
import { namesIn, openFile, replaceFile } from "@bft/basics/files";
import { beginsLike } from "@bft/basics/own-files";
import { until } from "@bft/basics/until";
import { ClusterPaths, folderOf, isElsewhere, lockHolder, lookUpProcess } from "@bft/replica";
import type { Command } from "./interface.ts";

const POLL_MS = 10;
const KILLED_WITHIN_MS = 10_000;

/**
 * Runs a command beside a guard, which waits on a pipe from the supervisor. When the pipe closes, the guard kills the
 * process group. So a node and its children end with the supervisor, even after `kill -9`.
 * All processes but the guard inherit the pipe 4, so it closes when the last of them has ended.
 */
export const GUARDED = `(trap '' TERM; exec 4>&-; read _ <&3; kill -9 0) & exec "$@" 3<&-`;

/** A program of a node, with all processes that it starts. */
export interface ProcessGroup {
  readonly pid: number;
  /** Resolves with a signal's name, or with words such as `exit code 1`. */
  readonly ended: Promise<string>;
  signal(name: NodeJS.Signals): void;
  /** Sends SIGTERM, and waits for all processes, because a shell ends before the program that it runs. */
  terminate(withinMs: number): Promise<unknown>;
}

export async function startGroup(dir: string, { words, env, unset, cwd }: Command, log: string): Promise<ProcessGroup> {
  using output = openFile(log, "a");
  const inherited = Object.entries(process.env).filter(([name]) => unset === undefined || name.search(unset) < 0);
  const child = spawn("/bin/sh", ["-c", GUARDED, "sh", ...words], {
    cwd,
    env: { ...Object.fromEntries(inherited), ...env },
    detached: true,
    stdio: ["ignore", output.fd, output.fd, "pipe", "pipe"],
  });
  const { pid } = child;
  if (pid === undefined) throw new Error(`${words[0]} cannot start in ${cwd}: ${reasonOf((await once(child, "error"))[0])}`);
  // The guard of a paused node is paused too, so `bft down` needs this file.
  const file = join(new ClusterPaths(dir).supervisor, `group-${pid}.json`);
  replaceFile(file, JSON.stringify({ pid, started: lookUpProcess(pid)?.started, folder: folderOf(file) }));
  let hasEnded = false;
  let terminating: Promise<unknown> | null = null;
  const exited = once(child, "exit");
  const closed = new Promise((resolve) => child.stdio[4]?.on("close", resolve));
  const ended = exited.then(async ([code, signal]) => {
    await terminating;
    signalGroup(pid, "SIGKILL");
    hasEnded = true;
    for (const pipe of child.stdio) pipe?.destroy();
    rmSync(file, { force: true });
    return signal ?? `exit code ${code}`;
  });
  return {
    pid,
    ended,
    signal: (name) => void (hasEnded || signalGroup(pid, name)),
    terminate(withinMs) {
      if (!hasEnded) signalGroup(pid, "SIGTERM");
      terminating = Promise.race([Promise.all([exited, closed]), setTimeout(withinMs, null, { ref: false })]);
      return terminating;
    },
  };
}

function signalGroup(pid: number, name: NodeJS.Signals): void {
  // macOS answers EPERM if only zombies are left.
  if (pid > 1) ignoring(["ESRCH", "EPERM"], () => process.kill(-pid, name));
}

/** Signals the group whose leader `file` names, and waits until that leader is gone. */
export async function endGroup(file: string, name: NodeJS.Signals, withinMs = KILLED_WITHIN_MS): Promise<void> {
  const holder = lockHolder(file);
  if (holder === null) return;
  if (isElsewhere(holder)) throw new ClusterError("refused", "the nodes run in another container; use this command there");
  signalGroup(holder.pid, name);
  await until(() => lockHolder(file) === null, withinMs, { pollMs: POLL_MS, countsPolls: true });
  if (name === "SIGKILL" && lockHolder(file) !== null)
    throw new ClusterError("no-answer", `process ${holder.pid} still runs ${withinMs / 1000} s after it was killed`);
}

/** Kills the nodes that a dead supervisor has left. */
export async function killLeftovers(dir: string): Promise<void> {
  const { supervisor } = new ClusterPaths(dir);
  for (const name of namesIn(supervisor).filter((each) => /^group-\d+\.json$/.test(each))) {
    await endGroup(join(supervisor, name), "SIGKILL");
    if (beginsLike(join(supervisor, name), /^\{"pid":/)) rmSync(join(supervisor, name), { force: true });
  }
}
