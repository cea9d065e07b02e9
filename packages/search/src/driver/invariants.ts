import type { ReplicaState } from "@bft/core";
import { isLead } from "@bft/observe";
import type { Invariant, Plan } from "@bft/sim";
import { TUNING } from "../tuning/table.ts";
import type { Score } from "./archive.ts";
import type { Try } from "./contract.ts";
import { type Finding, failing } from "./finding.ts";

// A run goes on after it has broken a user's invariant, because harm is then more likely than elsewhere.

/** The checkers of the invariants that a run has broken so far. */
export type Broken = readonly string[];

/** Call this after each step of a correct replica. */
export function brokenAfter(before: Broken, invariants: readonly Invariant[], statesOf: () => readonly ReplicaState[]): Broken {
  if (before.length === invariants.length) return before;
  const states = statesOf();
  const news = invariants.filter(({ checker, whyBroken }) => !before.includes(checker) && whyBroken(states) !== null);
  return [...before, ...news.map(({ checker }) => checker)];
}

/** Runs that have broken an invariant get groups of their own, and more time. */
export function favouring(broken: Broken, score: Score): Score {
  if (broken.length === 0) return score;
  return { ...score, name: `${score.name} ${broken}`, weight: score.weight * TUNING.archive.brokenInvariant };
}

/** Lets the simulator confirm each broken invariant once. */
export class InvariantFindings {
  readonly #shown = new Set<string>();

  first(
    broken: Broken,
    attempt: Pick<Try<unknown>, "suspect">,
    confirm: (checker: string) => Finding | null,
    script: () => Plan,
  ): Finding | null {
    const checker = broken.find((each) => !this.#shown.has(each));
    if (checker === undefined) return null;
    const found = attempt.suspect(checker, () => confirm(checker), { script });
    if (found !== null) this.#shown.add(checker);
    return found;
  }
}

/** Simulates the plan without the other inner rules that it breaks first. Null if it only stalls. */
export function breaking(plan: Plan, checker: string): Finding | null {
  const found = failing(plan);
  const first = found?.violation.checker ?? checker;
  if (first !== checker && isLead(first)) return breaking({ ...plan, without: [...(plan.without ?? []), first] }, checker);
  return first === "liveness" ? null : found;
}
