import { setImmediate, setTimeout } from "node:timers/promises";
import { bft } from "@bft/basics/commands";
import { readJson } from "@bft/basics/decode";
import { ClusterError, dirFlag, orNull, reasonOf } from "@bft/basics/errors";
import { textIfThere } from "@bft/basics/files";
import { ClusterPaths, connected, lockHolder, readJsonLines, spawnDetached, writeJsonLine } from "@bft/replica";
import * as v from "valibot";
import { endGroup, killLeftovers } from "./process-groups.ts";
import type { Reply, Requests } from "./supervisor/serve.ts";

/** The supervisor writes a line each second while it works on a request. */
const SILENT_MS = 20_000;
const LOOK_MS = 3_000;
const STOP_MS = 10_000;
/** Longer than the supervisor itself waits for the nodes. */
const START_MS = 180_000;

export function areNodesRunning(dir: string): boolean {
  return lockHolder(new ClusterPaths(dir).supervisorProcess) !== null;
}

/** Why the supervisor has ended by itself, such as after a move of its folder. */
export function whyNodesStopped(dir: string): string | null {
  const text = orNull(() => textIfThere(new ClusterPaths(dir).supervisorProcess));
  return readJson(v.object({ whyEnded: v.string() }), text ?? "")?.whyEnded ?? null;
}

/** Sends one request to the supervisor. If this process ends, the supervisor stops working on it. */
export async function askNodes<Name extends keyof Requests>(
  dir: string,
  command: Name,
  asked: Parameters<Requests[Name]>[0],
  silentMs = SILENT_MS,
): Promise<Awaited<ReturnType<Requests[Name]>>> {
  const at = dirFlag(dir);
  const socket = await connected({ path: new ClusterPaths(dir).supervisorSocket });
  const stopped = new ClusterError("not-running", `the cluster in ${dir} is not running; start it with: ${bft`up`}${at}`);
  if (socket === null) throw stopped;
  const reply = await new Promise<Reply | null>((resolve, reject) => {
    const silent = `the supervisor of the nodes does not answer; stop it with: ${bft`down`}${at}`;
    socket.setTimeout(silentMs).on("timeout", async () => {
      // After this process was suspended, the timer fires before the socket is read.
      const { bytesRead } = socket;
      await setImmediate();
      if (socket.bytesRead === bytesRead) reject(new ClusterError("no-answer", silent));
    });
    for (const end of ["error", "close"]) socket.on(end, () => resolve(null));
    readJsonLines(socket, (line) => "ok" in Object(line) && resolve(line as Reply));
    writeJsonLine(socket, { command, asked });
  }).finally(() => socket.destroy());
  if (reply === null) throw command !== "look" && (await answersLook(dir)) ? unknownRequest(dir) : stopped;
  if (!reply.ok) throw new ClusterError(reply.code, reply.message);
  return reply.answer as never;
}

const answersLook = (dir: string) => askNodes(dir, "look", null, LOOK_MS).then(Boolean, () => false);

/** A supervisor closes the connection on a request that it doesn't know. */
function unknownRequest(dir: string): ClusterError {
  const at = dirFlag(dir);
  return new ClusterError(
    "refused",
    `another release of bft has started these nodes; first: ${bft`down`}${at}, and ${bft`up`}${at}`,
  );
}

/** Resolves when at least a quorum takes part. Otherwise, it leaves nothing running. */
export async function startNodes(dir: string, command: readonly string[], abort?: AbortSignal): Promise<void> {
  const paths = new ClusterPaths(dir);
  const watch = async (signal: AbortSignal) => {
    const why = await setTimeout(START_MS, "their supervisor hangs", { signal }).catch(() => "the start was aborted");
    throw new Error(why);
  };
  try {
    await spawnDetached([...command, "--dir", paths.dir], paths.supervisorLog, watch, abort);
  } catch (error) {
    if (!areNodesRunning(dir)) await killLeftovers(dir);
    throw new ClusterError("start-failed", `the nodes did not start: ${reasonOf(error)}`, { cause: error });
  }
}

/**
 * Returns the replicas that were running. Does nothing in a folder without nodes.
 * @param isInCharge is asked before each signal, because a newer cluster can appear while this process is suspended
 */
export async function stopNodes(dir: string, isInCharge = () => true): Promise<number[]> {
  const view = areNodesRunning(dir) ? await askNodes(dir, "look", null, LOOK_MS).catch(() => null) : null;
  if (isInCharge()) await endGroup(new ClusterPaths(dir).supervisorProcess, "SIGTERM", STOP_MS);
  if (isInCharge()) await killNodes(dir);
  return (view?.nodes ?? []).filter(({ isTwin, process }) => !isTwin && process !== "down").map(({ replica }) => replica);
}

export async function killNodes(dir: string): Promise<void> {
  await endGroup(new ClusterPaths(dir).supervisorProcess, "SIGKILL");
  await killLeftovers(dir);
}
