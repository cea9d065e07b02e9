import { CliError, reasonOf } from "@bft/basics/cli-error";
import { usableCores } from "@bft/replica";
import { type Experiment, type Figures, type OperationsPlan, type Part, type Run, type Setting, settingOf } from "@bft/sim/perf";
import { bundled } from "../command-line/bundled.ts";
import { numberFlag } from "../command-line/flags.ts";
import { type Thread, ThreadPool } from "../command-line/worker.ts";

export interface Task {
  readonly setting: Setting;
  readonly operations: OperationsPlan;
}

export type Measured = { readonly figures: Figures; readonly tookMs: number };

export type Runner = (run: Run) => Promise<Measured>;

/** With this much room for new objects, collecting garbage takes a third less time than with V8's default. */
const YOUNG_MB = 128;

export const jobsFlag = numberFlag("number of runs at a time (default: one per core)", 1, 256);

/** The worker threads that simulate the runs of an experiment. */
export interface Pool {
  readonly size: number;
  /** Each worker takes the next item when it has finished its last one. */
  share<T>(items: readonly T[], work: (item: T, runner: Runner) => Promise<unknown>): Promise<unknown>;
  close(): Promise<unknown>;
}

export function startPool(experiment: Experiment, tasks: number, jobs = usableCores()): Pool {
  const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_MB, maxOldGenerationSizeMb: 8192 };
  const size = Math.min(jobs, tasks);
  const pool = new ThreadPool<Task, Measured>(bundled("experiment-worker.js"), size, { resourceLimits });

  async function runOn(thread: Thread<Task, Measured>, run: Run): Promise<Measured> {
    const task: Task = { setting: settingOf(experiment, run), operations: experiment.operations };
    return thread(task).catch((error: unknown) => {
      throw new CliError("run-failed", `the run of ${partText(run)} failed: ${reasonOf(error)}`);
    });
  }

  return {
    size,
    share<T>(items: readonly T[], work: (item: T, runner: Runner) => Promise<unknown>): Promise<unknown> {
      return pool.share(items.length, (index, thread) => work(items[index] as T, (run) => runOn(thread, run)));
    },
    close: () => pool.close(),
  };
}

export function partText({ protocol, replicas, seed }: Part): string {
  return `${protocol} with ${replicas} replicas and seed ${seed}`;
}
