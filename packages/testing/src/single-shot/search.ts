import { misuse } from "@bft/basics/cli-error";
import { counted } from "@bft/basics/format";
import { type Attack, isMisuse, judge } from "@bft/core/classics";
import { withinBudget } from "@bft/modules/supervised";
import type { Finding } from "@bft/search";
import { type ClassicResult, ClassicSearch, type Coverage } from "@bft/search/classics";
import { countWork, planOfAttack, simulate } from "@bft/sim";
import type { SearchEffort } from "../report/effort.ts";
import type { SearchBudget } from "../runner/clock.ts";
import type { SteppedSearch } from "../runner/loop.ts";
import { deadlineFor, runSearch } from "../runner/search.ts";
import { type BudgetWatcher, Timetable } from "../runner/timetable.ts";
import type { UnconfirmedRun } from "../runner/unconfirmed.ts";
import type { SingleShotOptions } from "./options.ts";

/** How long to search, and who follows. */
export interface SearchControl extends BudgetWatcher {
  readonly budget: SearchBudget;
  readonly seed: number;
  /** Whether to go on beyond the budget, if that has `atMostMs`. */
  needsMore?(effort: SearchEffort | undefined): boolean;
  /** Gets each finding as soon as the simulator has confirmed it. */
  onFinding(finding: Finding): void;
  onProgress(text: () => string): void;
}

/** What a search of a single-shot protocol has tried. While a run is `unconfirmed`, there is no verdict. */
export interface SingleShotResult {
  readonly coverage: Coverage;
  readonly unconfirmed: readonly UnconfirmedRun[];
}

export const UNCONFIRMED_ATTACK = "the simulator has not confirmed an attack that the search has found";

/** Looking for new findings costs as much as several steps. */
const STEPS_AT_ONCE = 100;

/**
 * Searches in this thread, until all is tried or the time is up. The search has an interpreter of its own, which is
 * much faster than the simulator. So an attack is only a suspect until the simulator has seen the same violation.
 * @throws CliError for a misuse of the interface
 */
export async function searchSingleShot(order: SingleShotOptions, control: SearchControl): Promise<SingleShotResult> {
  const search = new ClassicSearch(order.classic, { ...order, seed: control.seed });
  const work = search.work();
  const unconfirmed: UnconfirmedRun[] = [];
  const seen = new Set<string>();
  const timetable = new Timetable(control.budget, control);

  function confirmSuspects(): void {
    for (const suspect of suspectsIn(search.result)) {
      if (seen.has(suspect.suspicion) || order.without.includes(suspect.checker)) continue;
      seen.add(suspect.suspicion);
      const plan = planOf(order.protocol, suspect);
      const isJudged = timetable.within("identifying", () => {
        const { violation } = simulate(plan);
        if (violation?.checker === suspect.checker) control.onFinding({ plan, violation });
        else unconfirmed.push({ plan, suspicion: suspect.suspicion });
        return true;
      });
      if (isJudged === null) unconfirmed.push({ plan, suspicion: suspect.suspicion, unjudged: "run" });
    }
  }

  let isDone = false;
  const stepped: SteppedSearch<null> = {
    step() {
      for (let steps = 0; steps < STEPS_AT_ONCE && !isDone; steps++) {
        countWork("step of a classic", order.replicas ** 2);
        isDone = work.next().done === true;
      }
      if (!search.isShrinking) confirmSuspects();
    },
    progress: () => null,
    isOver: () => isDone || control.stopped(),
  };

  try {
    const onProgress = () => control.onProgress(() => progressText(search.result));
    const needsMore = () => control.needsMore?.(singleShotEffort(search.result.coverage)) === true;
    const options = { ...control, until: "budget", needsMore, onProgress } as const;
    await withinBudget(deadlineFor(control.budget), () => runSearch(() => stepped, [order], options));
    confirmSuspects();
    return { coverage: search.result.coverage, unconfirmed };
  } catch (error) {
    throw isMisuse(error) ? misuse(`${order.protocol}: ${(error as Error).message.replace(/^TypeError: /, "")}`) : error;
  }
}

/** An attack, and what the simulator must say about it. It reports only one property, so `others` would hide that. */
type Suspect = Readonly<{ attack: Attack; checker: string; others: readonly string[]; suspicion: string }>;

function suspectsIn({ findings, crashes }: ClassicResult): readonly Suspect[] {
  return [
    ...crashes.map(({ attack, error }) => ({ attack, checker: "broke", others: [], suspicion: error })),
    ...findings.map(({ attack, run, breach: { promise, sentence } }) => {
      const broken = judge(run).map((each) => each.promise);
      return { attack, checker: promise, others: broken.slice(0, broken.indexOf(promise)), suspicion: `${promise}: ${sentence}` };
    }),
  ];
}

function planOf(protocol: string, { attack, others }: Suspect) {
  const plan = planOfAttack(protocol, attack);
  return others.length === 0 ? plan : { ...plan, without: others };
}

function progressText({ findings, crashes, coverage: { openings, openingsDone, samples } }: ClassicResult): string {
  const found = counted(findings.length + crashes.length, "finding");
  return `${openingsDone} of ${openings} choices of liars and inputs · ${counted(samples, "sample")} · ${found}`;
}

/** Undefined for an exhaustive search, which is never too short. */
export function singleShotEffort({ isComplete, samples }: Coverage): SearchEffort | undefined {
  return isComplete ? undefined : { unit: "attacks", count: samples };
}
