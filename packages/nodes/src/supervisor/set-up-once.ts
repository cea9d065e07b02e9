import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { reasonOf } from "@bft/basics/errors";
import { replaceFile } from "@bft/basics/files";
import { ClusterPaths } from "@bft/replica";
import type { NodeProcess, Owner } from "./node-process.ts";

const AGAIN_MS = 250;

/** Calls `setUpRunning` until it succeeds. A mark keeps a later start from creating again what the nodes have lost. */
export async function setUpOnce(
  { dir, system, layout }: Owner,
  replicas: readonly NodeProcess[],
  withinMs: number,
): Promise<void> {
  const mark = join(new ClusterPaths(dir).supervisor, "is-set-up");
  if (system.setUpRunning === undefined || existsSync(mark)) return;
  const deadline = performance.now() + withinMs;
  let why = "it has not returned";
  // If a node is down, the start reports that node, which helps more.
  while (replicas.every(({ process }) => process !== "down")) {
    const leftMs = deadline - performance.now();
    if (leftMs <= 0) throw new Error(`setUpRunning() has not succeeded within ${withinMs / 1000} s: ${why}`);
    try {
      const isDone = Promise.resolve(system.setUpRunning(layout)).then(() => true);
      if (await Promise.race([isDone, setTimeout(leftMs, false, { ref: false })])) return replaceFile(mark, "");
    } catch (error) {
      why = reasonOf(error);
      await setTimeout(AGAIN_MS);
    }
  }
}
