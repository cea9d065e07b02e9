import { setTimeout } from "node:timers/promises";
import { until } from "@bft/basics/until";
import type { RunningCluster } from "../running/interface.ts";

const WORKING_MS = 10_000;
/** If a replica answers, but no replica gets a block for this long, other faults have probably halted the cluster. */
const HALTED_MS = 4_000;
const POLL_MS = 100;

/** Waits until the replica has stored so many new blocks. Returns whether it has. */
export async function untilStored(
  cluster: Pick<RunningCluster, "heights">,
  replica: number,
  blocks: number,
  signal: AbortSignal,
): Promise<boolean> {
  const beganMs = performance.now();
  let first: number | null = null;
  let seen = { heights: "", atMs: beganMs };
  while (performance.now() - beganMs < WORKING_MS) {
    const heights = await cluster.heights();
    const height = heights[replica] ?? null;
    first ??= height;
    if (height !== null && first !== null && height >= first + blocks) return true;
    if (height === null || heights.join() !== seen.heights) seen = { heights: heights.join(), atMs: performance.now() };
    if (performance.now() - seen.atMs > HALTED_MS) return false;
    await setTimeout(POLL_MS, null, { signal });
  }
  return false;
}

/** A node that takes part prints the lines of a block, and not those of its start. */
export function untilJoined(cluster: Pick<RunningCluster, "look">, replica: number, signal: AbortSignal): Promise<void> {
  return waitUntil(async () => (await cluster.look()).nodes?.nodes[replica]?.process !== "starting", WORKING_MS, signal);
}

export async function waitUntil(isDone: () => boolean | Promise<boolean>, withinMs: number, signal: AbortSignal): Promise<void> {
  if (!(await until(isDone, withinMs, { signal }))) signal.throwIfAborted();
}
