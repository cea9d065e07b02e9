import { setImmediate } from "node:timers/promises";
import { parentPort } from "node:worker_threads";
import { measure } from "@bft/sim/perf";
import { findFilesWith } from "@bft/testing/base/bundled";
import { allowCustomModules, allowService } from "@bft/testing/user-code/custom-code";
import { workloadOf } from "./bench/workload.ts";
import { bundled } from "./command-line/bundled.ts";
import type { Measured, Task } from "./experiment/pool.ts";

/** A worker thread of `bft experiment`. */
findFilesWith(bundled);
allowCustomModules();
let isReady: Promise<void> | null = null;

parentPort?.on("message", async ({ setting, operations }: Task) => {
  isReady ??= allowService(setting.service);
  await isReady;
  const began = performance.now();
  const figures = measure(setting, (random) => workloadOf(setting.service, operations, random));
  const tookMs = performance.now() - began;
  // A promise that the user's code has rejected must end the experiment before this run counts.
  await setImmediate();
  parentPort?.postMessage({ figures, tookMs } satisfies Measured);
});
