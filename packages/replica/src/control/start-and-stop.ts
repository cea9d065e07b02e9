import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, statSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { atEnd } from "@bft/basics/at-end";
import { bft } from "@bft/basics/commands";
import { ClusterError, dirFlag, ignoring, orNull, reasonOf, userNamed } from "@bft/basics/errors";
import { until } from "@bft/basics/until";
import { truthy } from "@bft/core";
import { ClusterClient } from "../client/cluster-client.ts";
import type { ClusterConfig } from "../cluster/config.ts";
import { loadCluster } from "../cluster/directory.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { connected } from "../ports.ts";
import { processesOf } from "../processes/find.ts";
import { lookUpProcess, type ProcessIdentity } from "../processes/lock.ts";
import {
  otherUserText,
  type ReplayProgress,
  type RunningReplica,
  refuseOtherResults,
  replicaProcess,
} from "../processes/process-file.ts";
import { expirePsAnswer } from "../processes/ps.ts";
import { whyNoThreads } from "../processes/threads.ts";

/** Replaying a whole log can take hours, but no single record takes this long. */
const STALLED_AFTER_MS = 120_000;
const LOOK_EVERY_MS = 250;
const KILLED_WITHIN_MS = 5000;

export interface StartOptions {
  readonly dir: string;
  readonly id: number;
  /** The arguments for `node`, without `--dir` and `--id`. */
  readonly command: readonly string[];
  /** A command that runs `node`, and leaves it its process id. */
  readonly wrapper?: readonly string[];
  readonly onReplay?: (progress: ReplayProgress) => void;
  readonly signal?: AbortSignal;
  readonly stalledAfterMs?: number;
}

export interface StartedProcess {
  readonly pid: number;
  /** Why the replica has to fetch its state, or null. */
  readonly recovers: string | null;
}

type StartReport = Pick<StartedProcess, "recovers"> | { readonly failure: string };

/** Never rejects, even if the process that started us is gone. */
export async function reportStart(report: StartReport): Promise<void> {
  if (process.connected) await new Promise((resolve) => process.send?.(report, resolve));
}

/** Resolves when the replica is ready to serve requests. */
export async function startReplica(options: StartOptions): Promise<StartedProcess> {
  const { dir, id } = options;
  const config = await loadCluster(dir);
  const last = config.replicas.length - 1;
  if (config.replicas[id] === undefined && !existsSync(new ClusterPaths(dir).nextReplicaKey(id)))
    throw new ClusterError("no-such-replica", `replica ${id} does not exist; this cluster has replicas 0 to ${last}`);
  const running = replicaHere(dir, id);
  if (running !== null) throw new ClusterError("refused", `replica ${id} is already running (process ${running.pid})`);
  refuseOtherResults(dir, id, config);
  try {
    return await spawned(options);
  } catch (error) {
    throw new ClusterError("start-failed", `replica ${id} did not start: ${reasonOf(error)}`, { cause: error });
  }
}

async function spawned(options: StartOptions): Promise<StartedProcess> {
  const { dir, id, command } = options;
  const paths = new ClusterPaths(dir);
  mkdirSync(paths.replica(id), { recursive: true, mode: 0o700 });
  const args = [...command, "--dir", paths.dir, "--id", String(id)];
  return spawnDetached(args, paths.textLog(id), (signal) => watchStart(options, signal), options.signal, options.wrapper);
}

/** Starts `node` with `args`, and waits for its `reportStart`. Kills it if it reports a failure, or `watch` throws. */
export async function spawnDetached(
  args: readonly string[],
  log: string,
  watch: (signal: AbortSignal) => Promise<never>,
  abort?: AbortSignal,
  wrapper: readonly string[] = [],
): Promise<StartedProcess> {
  const output = openSync(log, "a", 0o600);
  // Node.js would take 50 ms to read these certificates, which replicas don't need.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
  const [program = "", ...words] = [...wrapper, process.execPath, ...args];
  const child = spawn(program, words, {
    // Ctrl-C must not reach the replicas, because `bft up` shuts them down cleanly.
    detached: true,
    stdio: ["ignore", output, output, "ipc"],
    env,
  });
  closeSync(output);
  const ended = once(child, "exit").then(
    ([code, signal]) => signal ?? `exit code ${code}`,
    (error: Error) => error.message,
  );
  const report = new Promise<StartReport | null>((resolve) => {
    child.once("message", (message) => resolve(message as StartReport));
    // If the process cannot be started, there is only an `error` event.
    for (const end of ["disconnect", "error"]) child.once(end, () => resolve(null));
  });
  const watching = new AbortController();
  const signal = AbortSignal.any(truthy([watching.signal, abort]));
  using _child = atEnd(() => {
    watching.abort();
    if (child.connected) child.disconnect();
    child.unref();
  });
  try {
    const answer = await Promise.race([report, watch(signal)]);
    if (answer === null) throw new Error(whyNoThreads(1) ?? `its process ended (${await ended}); see ${log}`);
    if ("failure" in answer) throw new Error(answer.failure);
    return { pid: child.pid ?? 0, recovers: answer.recovers };
  } catch (error) {
    child.kill("SIGKILL");
    // Even SIGKILL can't end a process that waits for a hung disk.
    await Promise.race([ended, setTimeout(KILLED_WITHIN_MS, null, { ref: false })]);
    throw error;
  }
}

export async function watchStart(options: StartOptions, signal: AbortSignal): Promise<never> {
  const { dir, id, onReplay, stalledAfterMs = STALLED_AFTER_MS } = options;
  let seen = "";
  let stalledMs = 0;
  // Count polls instead of time, because this process can be suspended.
  while (stalledMs < stalledAfterMs) {
    await setTimeout(LOOK_EVERY_MS, null, { signal }).catch(() => {
      throw new Error("the start was aborted");
    });
    const found = replicaProcess(dir, id);
    const now = JSON.stringify(found?.replay);
    if (now !== seen && found?.replay) onReplay?.(found.replay);
    stalledMs = now !== seen || found?.state === "paused" ? 0 : stalledMs + LOOK_EVERY_MS;
    seen = now;
  }
  throw new Error(`it made no progress for ${stalledMs / 1000} s; try again with: ${bft`restart ${id}`}${dirFlag(dir)}`);
}

const SHUTDOWN_TIMEOUT_MS = 6_000;
const KILL_TIMEOUT_MS = 10_000;
const POLL_MS = 10;

export function replicaHere(dir: string, id: number): RunningReplica | null {
  const running = replicaProcess(dir, id);
  if (running !== null && running.otherUser !== null)
    throw new ClusterError("refused", `replica ${id} ${otherUserText(dir, { pid: running.pid, uid: running.otherUser })}`);
  if (!running?.elsewhere) return running;
  throw new ClusterError("refused", `replica ${id} runs in another container; use this command there`);
}

/** Returns false if the replica wasn't running. */
export function killReplica(dir: string, id: number): Promise<boolean> {
  return signalAndWait(dir, id, "SIGKILL", KILL_TIMEOUT_MS);
}

/** A leader hands over, unless the other replicas stop, too. */
export async function stopReplica(dir: string, id: number, others: "go-on" | "stop-too" = "go-on"): Promise<boolean> {
  const running = replicaHere(dir, id);
  if (running === null) return false;
  if (running.state === "paused") return killReplica(dir, id);
  const signal = others === "go-on" ? "SIGTERM" : "SIGINT";
  await signalAndWait(dir, id, signal, SHUTDOWN_TIMEOUT_MS).catch(() => killReplica(dir, id));
  return true;
}

export function signalReplica(dir: string, id: number, name: NodeJS.Signals): RunningReplica | null {
  const running = replicaHere(dir, id);
  if (running !== null) process.kill(running.pid, name);
  expirePsAnswer();
  return running;
}

async function signalAndWait(dir: string, id: number, name: NodeJS.Signals, timeoutMs: number): Promise<boolean> {
  const running = replicaHere(dir, id);
  if (running === null) return false;
  if (await endProcess(running, name, timeoutMs)) return true;
  throw new ClusterError("no-answer", `replica ${id} did not stop within ${timeoutMs} ms after ${name}`);
}

/**
 * Waits until the process is gone, so that its port is free and its files no longer change.
 * Returns false if the process is still there after `timeoutMs`.
 */
export async function endProcess(
  { pid, started }: Pick<ProcessIdentity, "pid" | "started">,
  name: NodeJS.Signals,
  timeoutMs = name === "SIGKILL" ? KILL_TIMEOUT_MS : SHUTDOWN_TIMEOUT_MS,
): Promise<boolean> {
  const isThere = () => lookUpProcess(pid)?.started === started;
  if (isThere()) ignoring(["ESRCH"], () => process.kill(pid, name));
  expirePsAnswer();
  return until(() => !isThere(), timeoutMs, { pollMs: POLL_MS, countsPolls: true });
}

/**
 * Refuses to start processes with sudo in the cluster of a user, who could then neither stop them nor read their files.
 * Root can still run a user's stopped cluster, as it does in a container.
 */
export function refuseOtherUser(dir: string): void {
  if (process.getuid?.() !== 0) return;
  const owner = orNull(() => statSync(new ClusterPaths(dir).config).uid) ?? 0;
  if (owner === 0) return;
  if (`${owner}` !== process.env["SUDO_UID"] && !processesOf(dir).some(({ uid }) => uid === owner)) return;
  const why = `the cluster in ${dir} belongs to ${userNamed(owner)}, who could not stop a replica that runs as root`;
  throw new ClusterError("refused", `${why}; use this command as that user, without sudo`);
}

const HANDSHAKE_MS = 3_000;

/**
 * Throws if `dir` is a copy of a running cluster's folder.
 * If the copy ran too, two processes could vote with the same key.
 */
export async function refuseIfRunningElsewhere(dir: string, config: ClusterConfig): Promise<void> {
  const answers = await Promise.all(config.replicas.map(async ({ host, port }) => (await connected({ host, port }))?.destroy()));
  if (!answers.some(Boolean)) return;
  // Only a handshake shows whose ports these are. Busy replicas answer it late.
  const client = await ClusterClient.open(dir).catch(() => null);
  await until(() => client?.reachable !== 0, HANDSHAKE_MS, { pollMs: POLL_MS, countsPolls: true });
  const reachable = client?.reachable ?? 0;
  await client?.close();
  // The replicas that answered might have just started from this very folder.
  // A replica writes its process file before it listens, so we see that file if we look for it after the handshake.
  if (reachable === 0 || config.replicas.some(({ id }) => replicaProcess(dir, id) !== null)) return;
  throw new ClusterError(
    "refused",
    `${dir} is a copy of a cluster that is running from another folder; stop that one first, because replicas with the same keys could contradict each other`,
  );
}
