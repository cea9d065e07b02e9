import { CliError } from "@bft/basics/cli-error";
import { range, truthy } from "@bft/core";
import { type Finding, type Harmful, planFor, type SearchOptions, type Survey } from "@bft/search";
import { type Pins, type Plan, simulate, writeTranscript } from "@bft/sim";
import { cpuTimeMs } from "../base/cpu-time.ts";
import { isAboutToStop } from "../base/signals.ts";
import { type NeverRan, neverRanIn } from "../report/never-ran.ts";
import type { ThreadActivities } from "../runner/activity-text.ts";
import { type SearchBudget, stopwatch } from "../runner/clock.ts";
import { runSearch, STUCK } from "../runner/search.ts";
import { Timetable } from "../runner/timetable.ts";
import type { UnconfirmedRun } from "../runner/unconfirmed.ts";
import { hasDecided } from "../simulated/observed.ts";
import {
  type ExplorationProgress,
  type FaultLimits,
  startExploration,
  statisticsOf,
  type ThreadOrder,
  USUAL_BOUND,
} from "../simulated/searches.ts";
import { transcriptInTime } from "../simulated/transcripts.ts";
import { programNamed, renewPrograms } from "../user-code/custom-code.ts";

/** With a bound: the share of the time for the exhaustive search. If that is not enough, the rest goes to samples. */
const FOR_THE_BOUND = 0.7;
/** The seeds of one command's threads are this far apart. */
const SEEDS_APART = 1_009;

/** What the user asks of `bft sim explore`. */
export interface ExploreOptions {
  /** The options that all runs have. Their protocol must be loaded. */
  readonly fixed: Pins;
  readonly faults: FaultLimits & Pick<SearchOptions, "withoutIdeas">;
  readonly budget: SearchBudget;
  readonly seed: number;
  /** The number of threads. With one, the search stays in this thread. */
  readonly jobs: number;
  /** If set, the search ends once everything within this bound has been tried. */
  readonly bound: SearchOptions["bound"];
  stopped(): boolean;
  onProgress(threads: readonly ExplorationProgress[], usedMs: number, activities: ThreadActivities): void;
}

/** What a search for the first violation has done. */
export interface Exploration {
  /** Only a lead, if the search has ended before any violation. `transcript` is the text of its file. */
  readonly found: (Harmful & { readonly transcript: string }) | null;
  readonly unconfirmed: readonly UnconfirmedRun[];
  readonly statistics: Survey;
  /** The smallest cluster of the search. */
  readonly plan: Plan;
  /** Those of the first thread. */
  readonly options: SearchOptions;
  readonly unit: SearchBudget["unit"];
  /** Null unless the protocol is a user's file. */
  readonly neverRan: NeverRan | null;
  /** Everything within the bound has been tried. */
  readonly isComplete: boolean;
  /** Whether a correct replica has executed a batch. With a bound, only the runs within it count. */
  readonly hasDecided: boolean;
  readonly fixed: Pins;
  readonly isInterrupted: boolean;
  readonly elapsedMs: number;
  /** The CPU time of all threads together. */
  readonly processorMs: number;
  /** Limits the runs that explain the finding. */
  readonly timetable: Timetable;
}

/**
 * Searches a protocol with a log, or an engine, until its first violation. Only the first thread makes the exhaustive
 * search, and the others sample. If the user wants only a bound, there is nothing for further threads to do.
 * @throws CliError if the options are invalid
 */
export async function exploreProtocol(order: ExploreOptions): Promise<Exploration> {
  const { fixed, faults, budget, seed, jobs, bound, onProgress } = order;
  const timetable = new Timetable(budget, order);
  const { stopped } = timetable;
  const elapsedMs = stopwatch("clock");
  const earlierMs = cpuTimeMs();
  const helpers = bound === null ? range(jobs - 1, 1) : [];
  const aloneMs = bound === null ? undefined : FOR_THE_BOUND * budget.ms;
  const options = { ...faults, seed, bound: bound ?? USUAL_BOUND, aloneMs, probesAssumptions: true, hasHelp: helpers.length > 0 };
  const ofHelpers = helpers.map((thread) => ({ ...faults, seed: seed + thread * SEEDS_APART, bound: null }));
  const orders = [options, ...ofHelpers].map((each): ThreadOrder => ({ goal: "first violation", fixed, options: each }));

  const unconfirmed: UnconfirmedRun[] = [];
  const onUnconfirmed = (run: UnconfirmedRun) => unconfirmed.push(run);
  const outcome = await runSearch(startExploration, orders, {
    budget,
    until: "first-finding",
    stopped,
    onUnconfirmed,
    onProgress,
  });
  const { progress: threads, first } = outcome;
  const violation = first !== null && (await isCausedBySignal(first, timetable)) ? null : first;
  const lead = leadIn(threads);
  const found = violation ?? (lead && { ...lead, lead: lead.violation });
  if (found === null && outcome.isStuck) throw new CliError("module-failed", STUCK, 2);

  const [own, ...others] = threads;
  return {
    unconfirmed,
    statistics: statisticsOf(threads),
    plan: planFor(fixed, []),
    options,
    unit: budget.unit,
    neverRan: own.unusedCode && neverRanIn([own.unusedCode, ...truthy(others.map(({ unusedCode }) => unusedCode))]),
    // A protocol can leave the bound in its first step.
    isComplete: own.exhaustive === null && own.statistics.complete.states > 0,
    hasDecided: found !== null || (bound === null ? hasDecided(threads, fixed, timetable) : own.statistics.complete.decided > 0),
    fixed,
    isInterrupted: violation === null && !own.isOver && stopped(),
    elapsedMs: Math.round(elapsedMs()),
    processorMs: Math.round(cpuTimeMs() - earlierMs),
    // This repeats the run, which shall not count as the time of the search.
    found: found && { ...found, transcript: writeTranscript(transcriptInTime(found.violation.what, found, timetable)) },
    timetable,
  };
}

/** The first run of any thread that has only broken an invariant. */
export function leadIn(threads: readonly ExplorationProgress[]): ExplorationProgress["lead"] {
  return threads.find(({ lead }) => lead !== null)?.lead ?? null;
}

/** True if bft has been told to stop, and new processes of the program don't repeat this violation. */
async function isCausedBySignal({ plan, violation }: Finding, timetable: Timetable): Promise<boolean> {
  if (programNamed(plan.protocol) === null || !(await isAboutToStop(timetable.stopped))) return false;
  renewPrograms();
  return timetable.within("identifying", () => simulate(plan))?.violation?.checker !== violation.checker;
}
