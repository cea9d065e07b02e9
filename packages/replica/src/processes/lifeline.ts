import { ClusterPaths } from "../cluster/paths.js";
import { connected, serveSocket } from "../ports.js";

/** `bft up` keeps this socket open while it runs in the foreground. When it closes, the replicas stop. */
export async function openLifeline(dir: string): Promise<{ close(): Promise<void> }> {
  return serveSocket(new ClusterPaths(dir).lifeline, (socket) => socket.resume());
}

export async function holdLifeline(dir: string, onBroken: () => void): Promise<{ close(): void } | null> {
  const socket = await connected({ path: new ClusterPaths(dir).lifeline });
  if (socket === null) return null;
  socket.on("error", () => undefined).on("close", onBroken);
  return { close: () => void socket.off("close", onBroken).destroy() };
}
