import { EventEmitter, once } from "node:events";
import { CliError, misuse, reasonOf, refuseIfUnrunnable } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { range } from "@bft/core";
import type { SimulationReport, Steering } from "@bft/sim";
import { isAboutToStop } from "@bft/testing/base/signals";
import { ThreadPool } from "../command-line/worker.ts";
import { flagsToRepeat, type PinTexts } from "./subject.ts";

export interface SeedTask {
  readonly seed: number;
  /** The earlier seed from which this one copies most options, or null. */
  readonly like: number | null;
  /** Runs the seed twice even if it passes, to find out whether a user's program is deterministic. */
  readonly isRepeated: boolean;
}

export interface SeedOutcome extends SimulationReport, Omit<SeedTask, "isRepeated"> {
  /** What a user's program did differently when the seed ran again. */
  readonly different: string | null;
}

export type SeedRunner = (task: SeedTask) => Promise<SeedOutcome>;

/** `undecided` is the number of seeds whose client history was too long to check. */
const NOTHING = {
  simulatedMs: 0,
  delivered: 0,
  answered: 0,
  crashes: 0,
  transfers: 0,
  lies: 0,
  clientLies: 0,
  undecided: 0,
  excusedWaits: 0,
};

export interface HuntProgress {
  readonly done: number;
  readonly totals: Readonly<typeof NOTHING>;
}

export interface HuntResult extends HuntProgress {
  /** The seeds that were begun, but have no verdict, because the search was stopped. */
  readonly unfinished: readonly number[];
}

export interface HuntOptions {
  readonly from: number;
  readonly seeds: number;
  readonly keepGoing: boolean;
  readonly steering: Steering;
  readonly runners: readonly SeedRunner[];
  /** If this resolves, running seeds are abandoned. */
  readonly stop: Promise<unknown>;
  readonly onSeed: (outcome: SeedOutcome, progress: HuntProgress) => void;
}

/**
 * Counts the results in seed order, so the number of runners does not change the outcome.
 * @throws the first error of a runner
 */
export async function hunt({ from, seeds, keepGoing, steering, runners, stop, onSeed }: HuntOptions): Promise<HuntResult> {
  const waiting = new Map<number, SeedOutcome | Error>();
  const signals = new EventEmitter().setMaxListeners(0);
  let next = from;
  let counted = from;
  let end = from + seeds;
  let stopped = false;
  const progress = { done: 0, totals: { ...NOTHING } };
  const count = (outcome: SeedOutcome) => {
    waiting.delete(outcome.seed);
    steering.learn(outcome.seed, outcome.situations);
    const counts = { ...outcome.stats, undecided: outcome.undecided ? 1 : 0, excusedWaits: outcome.hasExcusedWait ? 1 : 0 };
    for (const name of Object.keys(NOTHING) as (keyof typeof NOTHING)[]) progress.totals[name] += counts[name];
    progress.done += 1;
    onSeed(outcome, progress);
  };
  const work = async (runner: SeedRunner) => {
    while (!stopped && next < end) {
      if (counted < steering.needs(next)) {
        await once(signals, "seed-ended");
        continue;
      }
      const seed = next++;
      const result = await runner({ seed, like: steering.choose(seed), isRepeated: seed === from }).catch(
        (error: Error) => error,
      );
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
  const unfinished = stopped ? range(next - counted, counted).filter((seed) => !finished.some((each) => each.seed === seed)) : [];
  if (stopped) for (const outcome of finished.sort((a, b) => a.seed - b.seed)) count(outcome);
  return { ...progress, unfinished };
}

/** A thread runs one seed at a time, and ends at the first error. */
export function startWorkers(file: string, jobs: number, pins: PinTexts) {
  const pool = new ThreadPool<SeedTask, SeedOutcome>(file, jobs, { workerData: pins });
  return { runners: pool.threads.map((thread) => runnerOf(thread, pins)), close: () => pool.close() };
}

function runnerOf(thread: SeedRunner, pins: PinTexts): SeedRunner {
  return (task) =>
    thread(task).catch((error: unknown) => {
      const { seed, like } = task;
      refuseIfUnrunnable(error);
      if (error instanceof RangeError) throw misuse(`seed ${seed}: ${error.message}`);
      const what = `seed ${seed} caused an error in the simulator: ${reasonOf(error)}`;
      throw new CliError("simulator-failed", `${what}; to reproduce it: ${bft`sim replay`} ${flagsToRepeat(seed, like, pins)}`);
    });
}

/** Holds a violation back for a moment. If a signal comes meanwhile, the hunt abandons that seed. */
export function awaitingSignals(runner: SeedRunner, stopped: () => boolean): SeedRunner {
  return async (task) => {
    const outcome = await runner(task);
    if (outcome.violation !== null) await isAboutToStop(stopped);
    return outcome;
  };
}
