import { setTimeout } from "node:timers/promises";
import type { RunningCluster } from "../running/interface.ts";
import { RATES } from "./rates.ts";

const POLL_MS = 400;

/** Waits until the furthest replica has so many more blocks, or they stop coming. Returns how many have come. */
export async function awaitBlocks(
  cluster: Pick<RunningCluster, "heights">,
  blocks: number,
  signal: AbortSignal,
): Promise<number> {
  const readTop = async () => Math.max(0, ...(await cluster.heights()).map((height) => height ?? 0));
  const beganMs = performance.now();
  const first = await readTop();
  let top = first;
  let grewAtMs = beganMs;
  const hasTime = () => performance.now() - beganMs < RATES.outageMs && performance.now() - grewAtMs < RATES.outageQuietMs;
  while (top - first < blocks && hasTime()) {
    await setTimeout(POLL_MS, null, { signal });
    const latest = await readTop();
    if (latest > top) grewAtMs = performance.now();
    top = Math.max(top, latest);
  }
  // If no replica answered at first, the difference is no count of new blocks.
  return first === 0 ? 0 : top - first;
}
