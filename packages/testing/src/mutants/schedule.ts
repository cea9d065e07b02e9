import { clamp } from "@bft/core";
import { defaultBudget } from "../runner/clock.ts";

/** Without `--budget`, each mutant adds this much time of one job. Caught mutants leave most of it to the survivors. */
const USUAL_SHARE_MS = 20_000;
const MINUTE_MS = 60_000;
/** About the time of the shortest search of a mutant, with its runs without faults. */
const TRIAL_MS_MIN = 1_500;
/** A later search must be worth its start. */
const LATER_MS_MIN = 3_000;
/** Most mistakes fall at once, and most others soon. So the second pass gets only this part of each mutant's share. */
const SECOND_PASS = 0.2;
/** The unchanged file needs little, because each finding of a mutant is also tried on it. */
const BASELINE = { part: 0.01, msMax: 30_000 };

/**
 * How the budget is shared. `expectedMs` exceeds a budget that is too short for a first pass. Survivors
 * whose search is too short go on until `atMostMs`.
 */
export type MutationSchedule = Readonly<
  Record<"budgetMs" | "atMostMs" | "expectedMs" | "baselineMs", number> & { briefPassesMs: readonly number[] }
>;

export function scheduleFor(mutants: number, jobs: number, givenMs: number | null): MutationSchedule {
  const turns = Math.max(1, Math.ceil(mutants / jobs));
  const budgetMs = givenMs ?? Math.ceil((turns * USUAL_SHARE_MS) / MINUTE_MS) * MINUTE_MS;
  const shareMs = budgetMs / (turns + 1);
  const leastMs = Math.min(shareMs, LATER_MS_MIN);
  const secondMs = SECOND_PASS * shareMs;
  return {
    budgetMs,
    atMostMs: givenMs ?? defaultBudget(budgetMs).atMostMs,
    expectedMs: Math.max(budgetMs, (turns + 1) * TRIAL_MS_MIN),
    baselineMs: clamp(BASELINE.part * budgetMs, leastMs, BASELINE.msMax),
    briefPassesMs: secondMs < LATER_MS_MIN ? [TRIAL_MS_MIN] : [TRIAL_MS_MIN, secondMs],
  };
}

/** The time for the next of so many searches. Null if too little is left. */
export function laterPassMs(leftMs: number, waiting: number, jobs: number): number | null {
  return leftMs < LATER_MS_MIN ? null : Math.max(LATER_MS_MIN, leftMs / Math.ceil(waiting / jobs));
}

/** The same after the budget, for a survivor whose search is too short. It might need only a little more. */
export function extraPassMs(leftMs: number, waiting: number, jobs: number): number | null {
  const ms = laterPassMs(leftMs, waiting, jobs);
  return ms && Math.min(ms, USUAL_SHARE_MS / 2);
}

/** Repeats some mutants, so that no job is idle in the last turn. Each search has its own seed. */
export function fillingJobs<T>(mutants: readonly T[], jobs: number): readonly T[] {
  return Array.from({ length: Math.ceil(mutants.length / jobs) * jobs }, (_, index) => mutants[index % mutants.length] as T);
}
