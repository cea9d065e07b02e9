import { counted, glyphs } from "@bft/cluster/base/text";
import type { MutantCandidate, MutationPasses } from "@bft/testing/mutants/passes";
import { isSurvivor, type MutantFate } from "@bft/testing/mutants/report";
import { budgetText } from "@bft/testing/runner/budget-text";
import type { SearchBudget } from "@bft/testing/runner/clock";
import { ProgressLine } from "../sim/lines.js";
import { inLocale } from "../terminal/rows.js";

const BAR_COLUMNS = 18;
const DRAW_EVERY_MS = 250;

/** The state of the passes at one moment. `leftMs` is what remains of the budget. */
export type MutationProgress = Readonly<{ pass: number; fates: readonly MutantFate[]; elapsedMs: number; leftMs: number }>;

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

/** Draws a bar in a terminal. A file or a pipe gets a line now and then. */
export function showProgress(passes: MutationPasses, copies: readonly MutantCandidate[], unit: SearchBudget["unit"]): Disposable {
  function text(): string {
    const fates = copies.map(({ fate }) => fate);
    const whole = progressText({ pass: passes.number, fates, elapsedMs: passes.usedMs, leftMs: passes.leftMs }, unit);
    return inLocale(whole);
  }
  const line = new ProgressLine(true);
  const timer = setInterval(() => line.update(text), DRAW_EVERY_MS);
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      line.clear();
    },
  };
}
