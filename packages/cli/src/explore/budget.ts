import { misuse } from "@bft/cluster/base/errors";
import { timeSpan } from "@bft/cluster/base/text";
import { usableCores } from "@bft/replica";
import { type Budget, clockBudget } from "@bft/testing/runner/clock";
import { numberFlag } from "../command-line/flags.js";

const MS_PER_UNIT = 1_000;

export const workFlag = numberFlag(
  "instead of --budget: search for so many units of work, each roughly a second of one core; with one job, a --seed then gives the same findings on every machine",
  1,
  1_000_000,
  { helpValue: "<units>", exclusive: ["replay-only"] },
);

type Flags = Readonly<Record<"budget" | "work" | "jobs", number | undefined>>;

/** Null if the user has given none. */
export function budgetIn({ budget, work }: Flags): Budget | null {
  if (work !== undefined && budget !== undefined) throw misuse("--work takes the place of --budget; omit one of them");
  if (work !== undefined) return { unit: "work", ms: MS_PER_UNIT * work };
  return budget === undefined ? null : clockBudget(budget);
}

/** A budget of work is meant to give the same result on a machine with more cores. */
export function jobsIn({ jobs, work }: Flags): number {
  return jobs ?? (work === undefined ? usableCores() : 1);
}

/** The flag that gives a search more time. */
export function flagOf(unit: Budget["unit"] | undefined): string {
  return unit === "work" ? "--work" : "--budget";
}

export function budgetText({ unit, ms }: Budget): string {
  const units = Math.floor(ms / MS_PER_UNIT);
  return unit === "work" ? `${units} unit${units === 1 ? "" : "s"} of work` : timeSpan(ms);
}

export function usedText(usedMs: number, budget: Budget): string {
  return `${budget.unit === "work" ? Math.floor(usedMs / MS_PER_UNIT) : timeSpan(usedMs)} of ${budgetText(budget)}`;
}
