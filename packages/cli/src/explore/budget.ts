import { misuse } from "@bft/basics/cli-error";
import { usableCores } from "@bft/replica";
import { MS_PER_UNIT } from "@bft/testing/runner/budget-text";
import { clockBudget, type SearchBudget } from "@bft/testing/runner/clock";
import { numberFlag } from "../command-line/flags.ts";

export const workFlag = numberFlag(
  "instead of --budget: search for so many units of work, each a second of one core, or several if the rules are slow; with one job, a --seed then gives the same findings on every host",
  1,
  1_000_000,
  { helpValue: "<units>", exclusive: ["replay-only"] },
);

type Flags = Readonly<Record<"budget" | "work" | "jobs", number | undefined>>;

/** Null if the user has given none. */
export function budgetIn({ budget, work }: Flags): SearchBudget | null {
  if (work !== undefined && budget !== undefined) throw misuse("--work takes the place of --budget; omit one of them");
  if (work !== undefined) return { unit: "work", ms: MS_PER_UNIT * work };
  return budget === undefined ? null : clockBudget(budget);
}

/** A budget of work is meant to give the same result on a machine with more cores. */
export function jobsIn({ jobs, work }: Flags): number {
  return jobs ?? (work === undefined ? usableCores() : 1);
}
