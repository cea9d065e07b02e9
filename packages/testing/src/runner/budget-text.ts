import { timeSpan } from "@bft/basics/format";
import type { SearchBudget } from "./clock.ts";

export const MS_PER_UNIT = 1_000;

/** The flag that gives a search more time. */
export function flagOf(unit: SearchBudget["unit"] | undefined): string {
  return unit === "work" ? "--work" : "--budget";
}

export function budgetText({ unit, ms }: SearchBudget): string {
  const units = Math.floor(ms / MS_PER_UNIT);
  return unit === "work" ? `${units} unit${units === 1 ? "" : "s"} of work` : timeSpan(ms);
}

export function usedText(usedMs: number, budget: SearchBudget): string {
  if (usedMs > budget.ms && budget.atMostMs !== undefined)
    return `${timeSpan(usedMs)}; finishing the last runs, or the minimum within ${timeSpan(budget.atMostMs)}`;
  if (usedMs > budget.ms) return `finishing the last runs after ${budgetText(budget)}`;
  return `${budget.unit === "work" ? Math.floor(usedMs / MS_PER_UNIT) : timeSpan(usedMs)} of ${budgetText(budget)}`;
}
