import { parentPort, workerData } from "node:worker_threads";
import { type AttackOptions, attackOf, measureSlowdown } from "@bft/sim";
import { findFilesWith } from "@bft/testing/base/bundled";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { bundled } from "./command-line/bundled.ts";

/** A worker thread of `bft sim slowdown`. */
findFilesWith(bundled);
allowCustomModules();

parentPort?.on("message", ({ seed }: { readonly seed: number }) => {
  parentPort?.postMessage(measureSlowdown(attackOf(seed, workerData as AttackOptions)));
});
