import { counted, glyphs } from "@bft/basics/format";
import { isSurvivor } from "@bft/testing/mutants/report";
import type { MutationProgress } from "@bft/testing/mutants/run";
import { budgetText } from "@bft/testing/runner/budget-text";
import type { SearchBudget } from "@bft/testing/runner/clock";

const BAR_COLUMNS = 18;

export function progressText(
  { pass, fates, elapsedMs, leftMs: ofBudgetMs }: MutationProgress,
  unit: SearchBudget["unit"] = "clock",
): string {
  const waiting = fates.filter(({ state }) => state === "untested").length;
  const tried = fates.length - waiting;
  // The first pass is finished even after the budget. The unchanged file counts as one more copy.
  const leftMs = Math.max(ofBudgetMs, ofBudgetMs > 0 && tried < waiting / 4 ? 0 : (waiting * elapsedMs) / (tried + 1));
  const done = Math.floor((BAR_COLUMNS * elapsedMs) / (elapsedMs + leftMs + 1));
  const bar = glyphs.done.repeat(done) + glyphs.off.repeat(BAR_COLUMNS - done);
  const time = leftMs < 1_000 ? "finishing" : `${budgetText({ unit, ms: Math.round(leftMs / 1_000) * 1_000 })} left`;
  if (pass === 0) return `${bar} ${time} · searching the unchanged file`;
  const caught = fates.filter(({ state }) => state === "caught").length;
  const survivors = counted(fates.filter(isSurvivor).length, "survivor");
  return `${bar} ${time} · ${pass === 1 ? `tried ${tried}/${fates.length}` : `pass ${pass}`} · ${caught} caught, ${survivors}`;
}
