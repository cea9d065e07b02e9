import { CliError } from "@bft/cluster/base/errors";
import { range, truthy } from "@bft/core";
import type { Violation } from "@bft/observe";
import { type Harmful, merged, planFor, type SearchOptions } from "@bft/search";
import type { Plan } from "@bft/sim";
import { keptTranscript, simulate, writeTranscript } from "@bft/sim";
import { compileLess } from "@bft/testing/base/compiler";
import { cpuTimeMs } from "@bft/testing/base/cpu-time";
import { isAboutToStop } from "@bft/testing/base/signals";
import { type ExploreNews, type ExploreOrder, startExploring } from "@bft/testing/explore/first-harm";
import { neverRanIn } from "@bft/testing/report/never-ran";
import { type SearchBudget, stopwatch } from "@bft/testing/runner/clock";
import type { UnconfirmedRun } from "@bft/testing/runner/loop";
import { runSearch, STUCK } from "@bft/testing/runner/search";
import { USUAL_BOUND } from "@bft/testing/simulated/searches";
import { programNamed, renewPrograms } from "@bft/testing/user-code/custom-code";
import { type PinTexts, pinsOf } from "../sim/subject.js";
import type { Line } from "../terminal/line.js";
import { closingLines, progressText, type Searched } from "./lines.js";

export interface SearchOrder extends Pick<SearchOptions, "mayGrow" | "withoutIdeas"> {
  /** `liars` and `crashes` are the most of each. The other options fix the cluster. */
  readonly pins: PinTexts;
  readonly budget: SearchBudget;
  readonly seed?: number;
  /** The number of threads. With one, the search stays in this thread. */
  readonly jobs?: number;
  /** If set, the search ends once everything within this bound has been tried. */
  readonly bound?: SearchOptions["bound"];
  /** The names of checkers to leave out. */
  readonly without?: readonly string[];
  readonly stopped?: () => boolean;
  readonly onProgress?: (text: () => string) => void;
}

export interface SearchResult extends Searched {
  /** Only a lead, if the search has ended before any harm. `transcript` is the text of a file for `bft sim replay`. */
  readonly found: (Harmful & { readonly transcript: string }) | null;
  /** How much was tried, how deep, and what to try next. Empty if something was found. */
  readonly closing: readonly Line[];
  readonly unconfirmed: readonly UnconfirmedRun[];
}

/** With a bound: the share of the time for the complete search. If that is not enough, the rest goes to samples. */
const FOR_THE_BOUND = 0.7;
/** The seeds of one command's threads are this far apart. */
const SEEDS_APART = 1_009;

/** The search of `bft sim explore`. It ends at the first harm. @throws CliError if the options are invalid */
export async function searchProtocol(order: SearchOrder): Promise<SearchResult> {
  compileLess();
  const { budget, seed = 1, jobs = 1, bound = null, without = [], stopped = () => false } = order;
  const { liars, crashes, ...cluster } = order.pins;
  const texts = { f: "1", ...cluster, ...(without.length > 0 && { without: without.join() }) };
  const pins = await pinsOf(texts);
  const most = (text?: string) => (text === undefined ? undefined : Number(text));
  const faults = { liars: most(liars), crashes: most(crashes), mayGrow: order.mayGrow, withoutIdeas: order.withoutIdeas };
  const elapsedMs = stopwatch("clock");
  const earlierMs = cpuTimeMs();
  const helpers = bound === null ? range(jobs - 1, 1) : [];
  const aloneMs = bound === null ? undefined : FOR_THE_BOUND * budget.ms;
  const options = { ...faults, seed, bound: bound ?? USUAL_BOUND, aloneMs, hasHelp: helpers.length > 0 };
  const ofHelpers = helpers.map((thread) => ({ ...faults, seed: seed + thread * SEEDS_APART, bound: null }));
  const orders = [options, ...ofHelpers].map((each): ExploreOrder => ({ kind: "explore", pins, options: each }));
  const unconfirmed: UnconfirmedRun[] = [];
  const { progress, first, isStuck } = await runSearch(startExploring, orders, {
    budget,
    until: "first-finding",
    stopped,
    onUnconfirmed: (run) => unconfirmed.push(run),
    onProgress: (all) => order.onProgress?.(() => progressText(surveyOf(all), all[0]?.latest ?? null, leadIn(all))),
  });
  const harm = first !== null && (await isCausedBySignal(first, stopped)) ? null : first;
  const lead = leadIn(progress);
  const found = harm ?? (lead && { ...lead, lead: lead.violation });
  if (found === null && isStuck) throw new CliError("module-failed", STUCK, 2);
  const [own, ...others] = progress;
  const searched: Searched = {
    neverRan: own.unused && neverRanIn([own.unused, ...truthy(others.map(({ unused }) => unused))]),
    survey: surveyOf(progress),
    plan: planFor(pins, []),
    options,
    unit: budget.unit,
    // A protocol can leave the bound in its first step.
    isComplete: own.latest === null && own.survey.complete.states > 0,
    isInterrupted: harm === null && !own.isOver && stopped(),
    elapsedMs: Math.round(elapsedMs()),
    processorMs: Math.round(cpuTimeMs() - earlierMs),
  };
  return {
    ...searched,
    found: found && withTranscript(found),
    closing: found === null ? closingLines(searched) : [],
    unconfirmed,
  };
}

const surveyOf = (progress: readonly ExploreNews[]) => merged(progress.map(({ survey }) => survey));
const leadIn = (progress: readonly ExploreNews[]) => progress.find(({ lead }) => lead !== null)?.lead ?? null;

function withTranscript(found: Harmful): NonNullable<SearchResult["found"]> {
  const { plan, violation } = found;
  const purpose = violation.what;
  return { ...found, transcript: writeTranscript(keptTranscript(purpose, plan, violation)) };
}

/** True if bft has been told to stop, and new processes of the program don't repeat this violation. */
async function isCausedBySignal(
  { plan, violation }: Readonly<{ plan: Plan; violation: Violation }>,
  stopped: () => boolean,
): Promise<boolean> {
  if (programNamed(plan.protocol) === null || !(await isAboutToStop(stopped))) return false;
  renewPrograms();
  return simulate(plan).violation?.checker !== violation.checker;
}
