// What the same file does when nobody attacks it. A mistake that ordinary runs survive tends to lie where the failing
// run goes another way than they do (spectrum-based fault localization; Renieris and Reiss, 2003). An outcome is the
// result of a statement, of one of its operands or comparisons, or the way in which it changes a field. Correct code
// for rare situations is just as unusual, so rarity only shifts the ranks.
import type { Evaluation, RuleCall } from "../evaluations.ts";

/** An outcome is not rare at all if so many steps of the ordinary runs have it. */
const COMMON_STEPS = 1_000;

export class RuleHabits {
  /** For each outcome, the number of steps that have it. */
  readonly #steps = new Map<string, number>();

  /** @param calls those of one step */
  note(calls: readonly RuleCall[]): void {
    const outcomes = new Set<string>();
    for (const { did, stack } of calls)
      if (did === "evaluate") for (const outcome of stack[0]?.outcomes ?? []) outcomes.add(outcome);
    for (const outcome of outcomes) this.#steps.set(outcome, (this.#steps.get(outcome) ?? 0) + 1);
  }

  /** From 0 to 1, on a logarithmic scale. It is 1 if no ordinary run has one of the evaluation's outcomes. */
  rarityOf({ outcomes }: Pick<Evaluation, "outcomes">): number {
    if (this.#steps.size === 0) return 0;
    const fewest = Math.min(...[...outcomes].map((each) => this.#steps.get(each) ?? 0));
    return Math.max(0, 1 - Math.log(1 + fewest) / Math.log(COMMON_STEPS));
  }
}
