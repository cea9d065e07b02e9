import { EventEmitter, once } from "node:events";
import { Worker } from "node:worker_threads";
import type { SimulationReport, Steering, Violation } from "@bft/sim";
import { CliError, misuse, reasonOf } from "../command-line/errors.js";
import { answerOf } from "../command-line/worker.js";
import { type PinTexts, pinFlagsText, withLike } from "./subject.js";

export interface SeedOutcome extends SimulationReport {
  readonly seed: number;
  /** The earlier seed from which this one copies most options, or null. */
  readonly like: number | null;
  /** What a user's program did differently when the seed ran again. */
  readonly different: string | null;
}

export interface SeedViolation extends Pick<SeedOutcome, "seed" | "like" | "plan" | "different"> {
  readonly violation: Violation;
}

/** A seed that fails runs twice, to find out whether a user's program is deterministic. `isRepeated` forces the second run. */
export type SeedRunner = (seed: number, like: number | null, isRepeated?: boolean) => Promise<SeedOutcome>;

/** `undecided` is the number of seeds whose client history was too long to check. */
const NOTHING = { simulatedMs: 0, delivered: 0, answered: 0, crashes: 0, transfers: 0, lies: 0, clientLies: 0, undecided: 0 };

export type HuntTotals = Readonly<typeof NOTHING>;

export interface HuntProgress {
  readonly done: number;
  readonly totals: HuntTotals;
  readonly violations: readonly SeedViolation[];
  /** The first seed runs twice even if it passes. This is what a user's program did differently the second time. */
  readonly different: string | null;
}

export interface HuntOptions {
  readonly from: number;
  readonly seeds: number;
  readonly keepGoing: boolean;
  readonly steering: Steering;
  readonly runners: readonly SeedRunner[];
  /** If this resolves, running seeds are abandoned. */
  readonly stop: Promise<unknown>;
  readonly onProgress: (progress: HuntProgress) => void;
}

/** Counts the results in seed order, so the number of runners does not change the outcome. @throws the first error of a runner */
export async function hunt({ from, seeds, keepGoing, steering, runners, stop, onProgress }: HuntOptions): Promise<HuntProgress> {
  const waiting = new Map<number, SeedOutcome | Error>();
  const signals = new EventEmitter().setMaxListeners(0);
  let next = from;
  let counted = from;
  let end = from + seeds;
  let stopped = false;
  const totals = { ...NOTHING };
  const violations: SeedViolation[] = [];
  const progress = { done: 0, totals, violations, different: null as string | null };
  const count = ({ seed, like, different, plan, situations, stats, undecided, violation }: SeedOutcome) => {
    waiting.delete(seed);
    steering.learn(seed, situations);
    const counts = { ...stats, undecided: undecided ? 1 : 0 };
    for (const name of Object.keys(totals) as (keyof HuntTotals)[]) totals[name] += counts[name];
    if (violation !== null) violations.push({ seed, like, plan, violation, different });
    else progress.different ??= different;
    progress.done += 1;
    onProgress(progress);
  };
  const work = async (runner: SeedRunner) => {
    while (!stopped && next < end) {
      if (counted < steering.needs(next)) {
        await once(signals, "seed-ended");
        continue;
      }
      const seed = next++;
      const result = await runner(seed, steering.choose(seed), seed === from).catch((error: Error) => error);
      if (stopped) return;
      waiting.set(seed, result);
      if (result instanceof Error || (result.violation !== null && !keepGoing)) end = Math.min(end, seed + 1);
      for (let each = waiting.get(counted); each !== undefined && counted < end; each = waiting.get(counted)) {
        if (each instanceof Error) throw each;
        counted += 1;
        count(each);
      }
      signals.emit("seed-ended");
    }
  };
  const stopping = stop.then(() => {
    stopped = true;
  });
  await Promise.race([Promise.all(runners.map(work)), stopping]);
  const finished = [...waiting.values()].flatMap((each) => (each instanceof Error ? [] : each));
  if (stopped) for (const outcome of finished.sort((a, b) => a.seed - b.seed)) count(outcome);
  return progress;
}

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
