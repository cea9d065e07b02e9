import { Worker } from "node:worker_threads";
import { CliError, misuse, reasonOf } from "../command-line/errors.js";
import { answerOf } from "../command-line/worker.js";
import type { SeedOutcome, SeedRunner } from "./hunt.js";
import { type PinTexts, pinFlagsText, withLike } from "./subject.js";

export type WorkerSeed = Pick<SeedOutcome, "seed" | "like"> & { readonly isRepeated: boolean };

/** A thread runs one seed at a time, and ends at the first error. */
export function startWorkers(file: string, jobs: number, pins: PinTexts) {
  const workers = Array.from({ length: jobs }, () => new Worker(file, { workerData: pins }));
  return {
    runners: workers.map((worker) => runnerOf(worker, pins)),
    close: () => Promise.all(workers.map((worker) => worker.terminate())),
  };
}

function runnerOf(worker: Worker, pins: PinTexts): SeedRunner {
  return async (seed, like, isRepeated = false) => {
    try {
      return await answerOf<SeedOutcome>(worker, { seed, like, isRepeated } satisfies WorkerSeed);
    } catch (error) {
      if (error instanceof RangeError) throw misuse(`seed ${seed}: ${error.message}`);
      const replay = `bft sim replay --seed ${seed}${pinFlagsText(withLike(pins, like))}`;
      const what = `seed ${seed} caused an error in the simulator: ${reasonOf(error)}`;
      throw new CliError("simulator-failed", `${what}; to reproduce it: ${replay}`);
    }
  };
}
