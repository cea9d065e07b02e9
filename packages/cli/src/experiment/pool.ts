import { Worker } from "node:worker_threads";
import { type Experiment, type Figures, type OperationsPlan, type Part, type Run, type Setting, settingOf } from "@bft/sim/perf";
import { CliError, reasonOf } from "../command-line/errors.js";
import { answerOf } from "../command-line/worker.js";

export interface Task {
  readonly setting: Setting;
  readonly operations: OperationsPlan;
}

/** `tookMs` is the real time that the run took on this machine. */
export type Measured = { readonly figures: Figures; readonly tookMs: number };

export type Runner = (run: Run) => Promise<Measured>;

/** Collecting garbage takes a third less time with this much room for new objects. */
const YOUNG_MB = 128;

export type Pool = ReturnType<typeof startPool>;

/** Starts threads that each do one run at a time. */
export function startPool(experiment: Experiment, workerFile: string, size: number) {
  const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_MB, maxOldGenerationSizeMb: 8192 };
  const workers = Array.from({ length: size }, () => new Worker(workerFile, { resourceLimits }));
  return {
    size,
    /** Calls `work` for each item, once a thread is free for it. */
    async share<T>(items: readonly T[], work: (item: T, runner: Runner) => Promise<unknown>): Promise<void> {
      const waiting = [...items].values();
      await Promise.all(
        workers.map(async (worker) => {
          for (const item of waiting) await work(item, (run) => runOn(worker, experiment, run));
        }),
      );
    },
    close: () => Promise.all(workers.map((worker) => worker.terminate())),
  };
}

async function runOn(worker: Worker, experiment: Experiment, run: Run): Promise<Measured> {
  try {
    return await answerOf(worker, { setting: settingOf(experiment, run), operations: experiment.operations } satisfies Task);
  } catch (error) {
    throw new CliError("run-failed", `the run of ${partText(run)} failed: ${reasonOf(error)}`);
  }
}

export function partText({ protocol, replicas, seed }: Part): string {
  return `${protocol} with ${replicas} replicas and seed ${seed}`;
}
