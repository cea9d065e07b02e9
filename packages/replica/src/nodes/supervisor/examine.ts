import { sha256 } from "@bft/net";
import type { Fact } from "../history.js";
import type { NodesReading, Presence } from "../view.js";
import type { NodeProcess } from "./node-process.js";
import type { Supervisor } from "./supervisor.js";

/** One block proves little: it might have been decided before, and a wrong result shows only in the next. */
const NEW_BLOCKS = 2;
/** A node that has failed seldom goes on, so it gets less time. */
const FAILED_MS = 3_000;
const NUDGE_MS = 500;

/** Reads what `bft check` needs, and judges nothing. */
export async function examine(cluster: Supervisor, withinMs: number, signal: AbortSignal): Promise<NodesReading> {
  const { history, replicas } = cluster;
  const beganMs = performance.now();
  const { olderRequests } = history;
  const requests = [...history.requests];
  await cluster.read();
  const progress = await watchProgress(cluster, withinMs, signal);
  // The first read might have begun before the latest request was acknowledged.
  await cluster.read();
  const wanted = replicas.map(({ height }) => height ?? 0);
  await cluster.readUntil(() => replicas.every(({ reader }, id) => reader.last >= (wanted[id] ?? 0)), withinMs, signal);
  const found = await Promise.all(replicas.map((node) => lookFor(requests, node, signal)));
  return {
    view: cluster.view,
    failures: history.failures,
    readsLogs: cluster.system.failure !== undefined,
    compared: replicas.map(({ reader }, id) => ({ from: reader.first, to: reader.last, wanted: wanted[id] ?? 0 })),
    requests: requests.map((request, index) => ({ ...request, found: found.map((each) => each[index] ?? "unread") })),
    olderRequests,
    progress,
    haveFaultsChanged: cluster.faultsChangedAtMs > beganMs,
  };
}

async function watchProgress(cluster: Supervisor, withinMs: number, signal: AbortSignal): Promise<NodesReading["progress"]> {
  const { idles = false } = cluster.system;
  if (idles && cluster.sample() === null) return null;
  const before = cluster.replicas.map(({ height }) => height);
  const goal = Math.max(...cluster.replicas.filter(cluster.isHonest).map(({ reader }) => reader.peak.height)) + NEW_BLOCKS;
  const working = () => cluster.connected.filter(({ hasHalted }) => !hasHalted);
  const hasArrived = (node: NodeProcess) => !cluster.isHonest(node) || (node.height ?? 0) >= goal;
  const nudge = () => idles && cluster.top < goal && cluster.nudge(cluster.connected);
  const timer = setInterval(nudge, NUDGE_MS);
  nudge();
  await cluster.readUntil(() => working().every(hasArrived), withinMs, signal).finally(() => clearInterval(timer));
  const failed = cluster.connected.filter(({ hasHalted }) => hasHalted);
  await cluster.readUntil(() => failed.every(hasArrived), Math.min(withinMs, FAILED_MS), signal);
  return { before, goal, withinMs };
}

/** Stops at the first block that the node doesn't deliver, unless it might have pruned that block. */
async function lookFor(requests: readonly Fact<"acknowledged">[], node: NodeProcess, signal: AbortSignal) {
  const found: Presence[] = [];
  for (const { height, digest } of requests) {
    if (node.height === null || signal.aborted) break;
    if (node.height < height) {
      found.push("behind");
      continue;
    }
    const block = await node.reader.call("blockAt", [height]).catch(() => null);
    if (block === null && height >= node.reader.first) break;
    if (block === null) found.push("unread");
    else if (block.operations === undefined) found.push("unlisted");
    else found.push(block.operations.some((operation) => sha256(Buffer.from(operation)) === digest) ? "present" : "absent");
  }
  return found;
}
