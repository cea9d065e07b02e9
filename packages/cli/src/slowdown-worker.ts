import { parentPort, workerData } from "node:worker_threads";
import { type AttackOptions, attackOf, measureSlowdown } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";

/** A worker thread of `bft sim slowdown`. */
allowCustomModules();

parentPort?.on("message", ({ seed }: { readonly seed: number }) => {
  parentPort?.postMessage(measureSlowdown(attackOf(seed, workerData as AttackOptions)));
});
