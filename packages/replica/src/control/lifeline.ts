// A command that runs a cluster in the foreground, such as `bft up`, listens on a socket in the cluster's folder: the
// lifeline. Each replica connects to it, and stops when the connection breaks, even after `kill -9` of the command.
//
// The socket's file also says who is in charge. A command can be suspended for days, and wake up beside a newer
// cluster. So whoever stops or starts the cluster deletes the file, and a command whose file is gone stops nothing.
import { randomBytes } from "node:crypto";
import { renameSync, unlinkSync } from "node:fs";
import { ignoring, orNull } from "@bft/basics/errors";
import { entryAt } from "@bft/basics/own-files";
import { ClusterPaths } from "../cluster/paths.ts";
import { connected, serveSocket } from "../ports.ts";
import { folderOf } from "../processes/lock.ts";

export interface Lifeline {
  /** False once another command has taken over, or the folder has been moved or deleted. */
  isInCharge(): boolean;
  /** Stops the replicas that hold this lifeline. */
  close(): Promise<void>;
}

export async function openLifeline(dir: string): Promise<Lifeline> {
  const paths = new ClusterPaths(dir);
  const path = paths.lifeline;
  // Node.js deletes the path on which it has listened when the server closes, and that could be a successor's by then.
  // The other name is no longer than the real one, because the path of a socket is limited.
  const first = path.replace(/sock$/, randomBytes(2).toString("hex"));
  const server = await serveSocket(first, (socket) => socket.resume());
  renameSync(first, path);
  // The system doesn't reuse the socket's inode while we listen.
  const identity = () => orNull(() => `${entryAt(path)?.ino} ${folderOf(paths.config)}`);
  const own = identity();
  const isInCharge = () => identity() === own;
  return {
    isInCharge,
    close() {
      if (isInCharge()) ignoring(["ENOENT"], () => unlinkSync(path));
      return server.close();
    },
  };
}

/** Relieves the command that is in charge of the cluster, if there is one. */
export function dropLifeline(dir: string): void {
  const path = orNull(() => new ClusterPaths(dir).lifeline);
  if (path !== null && entryAt(path)?.isSocket()) ignoring(["ENOENT"], () => unlinkSync(path));
}

export async function holdLifeline(dir: string, onBroken: () => void): Promise<{ close(): void } | null> {
  const socket = await connected({ path: new ClusterPaths(dir).lifeline });
  if (socket === null) return null;
  socket.on("error", () => undefined).on("close", onBroken);
  return { close: () => void socket.off("close", onBroken).destroy() };
}
