import { asMisuse, CliError, reasonOf } from "@bft/basics/cli-error";
import { sum } from "@bft/core";
import { harmOf } from "@bft/observe";
import {
  Campaign,
  doing,
  type Finding,
  type Found,
  type Harmful,
  HarmSearch,
  merged,
  type Progress,
  planFor,
  type Route,
  type SearchOptions,
  type Survey,
} from "@bft/search";
import { type Pins, type Plan, simulate, type World } from "@bft/sim";
import { FailedParts } from "../base/failed-parts.ts";
import type { SearchEffort } from "../report/effort.ts";
import type { SearchThread, SteppedSearch } from "../runner/loop.ts";
import { loadUserCode, programNamed, unusedIn } from "../user-code/custom-code.ts";
import type { UnusedCode } from "../user-code/simulated-module.ts";
import { AFTER_ERROR, identifiedInTime, type SimulatedFinding, unexamined } from "./finding.ts";

// The search of one thread, for a protocol with a log or an engine. `bft test`, each mutant, `bft sim explore` and the
// search's benchmark all make theirs here, so the benchmark measures what users get.

/** The bound of the exhaustive search, unless the user chooses one. */
export const USUAL_BOUND = { views: 2, timeouts: 2 };

/** How many replicas may be faulty, and whether the search may also try larger clusters. */
export type FaultLimits = Pick<SearchOptions, "liars" | "crashes" | "mayGrow">;

/** The cluster that the user wants searched. */
export interface SearchedCluster {
  /** The options that all runs have, such as the protocol and f. */
  readonly fixed: Pins;
  /** The same options as the user has typed them. Shards compare these. */
  readonly typed: Readonly<Record<string, string>>;
  readonly faults: FaultLimits;
}

/** A saved finding whose script no longer applies. */
export type StaleFinding = Readonly<{ plan: Plan; route: Route | undefined }>;

/** What one thread is told, as plain data. */
export interface ThreadOrder {
  readonly goal: "all findings" | "first violation";
  readonly fixed: Pins;
  readonly options: SearchOptions;
  /** A search for all findings also looks near these. */
  readonly stale?: readonly StaleFinding[];
}

/** What one thread has done so far. */
export interface ThreadProgress {
  readonly statistics: Survey;
  /** Null unless the protocol is a user's file. */
  readonly unusedCode: UnusedCode | null;
}

/** The same for a search for all findings. */
export interface CampaignProgress extends ThreadProgress {
  /** The runs that it has not examined, as they looked like others. */
  readonly unexamined: number;
  /** The suspected stalls that it has not judged, as their share of the time was used up. */
  readonly skippedStalls?: number;
  /** The parts of the search that have ended with an error. */
  readonly errors?: readonly string[];
  /** The shares of the time for suspected stalls, and for a program's runs that could not wait for a recovery. */
  readonly shares?: Readonly<Record<"onStalls" | "hurried", number>>;
}

/** The same for a search for the first violation. */
export interface ExplorationProgress extends ThreadProgress {
  /** The first run that has only broken an invariant. */
  readonly lead: Found | null;
  /** What the exhaustive search is doing. Null once it has tried everything within its bound. */
  readonly exhaustive: Readonly<Progress> | null;
  readonly isOver: boolean;
}

/** The benchmark passes the classes of another checkout, or of a simulator with a planted bug. */
const OWN_CLASSES = { Campaign, HarmSearch };

/** Invalid options can show at any step. */
const refusingMisuse = <T>(act: () => T) => asMisuse(act, "the search: ");

/** The search of `bft test`, which goes on after each finding. */
export function campaignOf(
  { fixed, options, stale = [] }: Omit<ThreadOrder, "goal">,
  thread: Omit<SearchThread<Finding>, "timetable">,
  classes = OWN_CLASSES,
): SteppedSearch<CampaignProgress> {
  const { onUnconfirmed, now } = thread;
  const leads = stale.flatMap(({ route }) => route ?? []);
  const plans = stale.map(({ plan }) => plan);
  const campaign = refusingMisuse(() => new classes.Campaign(fixed, { ...options, leads, onUnconfirmed }, plans, now));
  const { stalls } = campaign;
  let hasFoundStall = false;
  function onFinding(finding: Finding): void {
    hasFoundStall ||= harmOf(finding.violation.checker) === "stall";
    thread.onFound(finding);
  }
  return {
    step: (onlyStalling) => refusingMisuse(() => campaign.step(onFinding, onlyStalling)),
    progress: () => ({
      statistics: campaign.survey,
      unusedCode: unusedIn(fixed.protocol),
      unexamined: campaign.repeats.skipped + stalls.dropped,
      skippedStalls: campaign.judging?.skipped ?? 0,
      shares: {
        onStalls: (stalls.spentMs + (campaign.judging?.spentMs ?? 0)) / Math.max(1, now()),
        hurried: stalls.hurriedMs / Math.max(1, now()),
      },
    }),
    isOver: () => campaign.isOver,
    stalling: () => campaign.stalling,
    hasFoundStall: () => hasFoundStall,
  };
}

/** The search of `bft sim explore`. After a broken invariant, it goes on until users would see a violation. */
export function explorationOf(
  { fixed, options }: Omit<ThreadOrder, "goal">,
  thread: SearchThread<Harmful> & { onLead?(lead: Found): void },
  classes = OWN_CLASSES,
): SteppedSearch<ExplorationProgress> {
  const { onUnconfirmed, onLead, now } = thread;
  const search = refusingMisuse(() => new classes.HarmSearch(fixed, { ...options, onUnconfirmed }, now));
  return {
    step(onlyStalling) {
      const found = refusingMisuse(() => search.step(onLead, onlyStalling));
      if (found !== null) thread.onFound(found);
    },
    progress() {
      const { first, lead, isOver } = search;
      const exhaustive = first.isComplete ? null : first.latest;
      return { statistics: first.survey, unusedCode: unusedIn(fixed.protocol), lead, exhaustive, isOver };
    },
    isOver: () => search.isOver,
    stalling: () => search.stalling,
  };
}

/** To set a search up runs replicas, too. If their rules are too slow even for that, nothing is searched. */
export function setUpInTime<Progress extends ThreadProgress>(
  { timetable }: SearchThread<never>,
  setUp: () => SteppedSearch<Progress>,
  nothing: Omit<Progress, keyof ThreadProgress>,
): SteppedSearch<Progress> {
  const progress = { statistics: merged([]), unusedCode: null, ...nothing } as Progress;
  return timetable.within("search", setUp) ?? { step() {}, progress: () => progress, isOver: () => true };
}

/** False if a replica of a user's file fails as soon as it starts. Programs report such failures themselves. */
export function canStart(fixed: Pins): boolean {
  const plan = planFor(fixed, []);
  if (programNamed(plan.protocol) !== null) return true;
  const onWorld = (world: World) => {
    world.onStep = () => world.end();
  };
  return simulate(plan, null, [], { onWorld }).violation?.checker !== "broke";
}

/** Each thread gives its own findings their ids, because that takes several runs. An error ends only one search. */
export async function startCampaign(
  order: ThreadOrder,
  thread: SearchThread<SimulatedFinding>,
): Promise<SteppedSearch<CampaignProgress>> {
  await loadUserCode(order.fixed);
  const failedParts = new FailedParts();
  function onError(part: string, error: unknown): void {
    if (canStart(order.fixed)) return failedParts.noteUnlessForUser(part, error);
    // Each search would end with this error of the user's file.
    throw error instanceof RangeError ? error : new CliError("not-tested", `could not test: ${reasonOf(error)}`, 2);
  }
  const options = { ...order.options, onError };
  function onFound(run: Finding): void {
    const identify = () => doing("identifying", () => identifiedInTime(run, thread.timetable));
    thread.onFound(failedParts.attempt("examining a finding", identify) ?? unexamined(run, AFTER_ERROR));
  }
  const search = setUpInTime(thread, () => campaignOf({ ...order, options }, { ...thread, onFound }), { unexamined: 0 });
  return { ...search, progress: () => ({ ...search.progress(), errors: failedParts.texts }) };
}

export async function startExploration(order: ThreadOrder, thread: SearchThread<Harmful>) {
  await loadUserCode(order.fixed);
  return setUpInTime(thread, () => explorationOf(order, thread), { lead: null, exhaustive: null, isOver: false });
}

/** Workers have one program for both goals. */
export function startInWorker(order: ThreadOrder, thread: SearchThread<unknown>): Promise<SteppedSearch<unknown>> {
  return order.goal === "all findings" ? startCampaign(order, thread) : startExploration(order, thread);
}

/** Of all threads together. */
export function statisticsOf(threads: readonly ThreadProgress[]): Survey {
  return merged(threads.map(({ statistics }) => statistics));
}

/** What all threads of a campaign have tried, for its report. */
export function countsOf(threads: readonly CampaignProgress[]) {
  const statistics = statisticsOf(threads);
  const { viewByView, complete } = statistics;
  return {
    tried: { views: viewByView?.views ?? 0, runs: wholeRunsIn(statistics) },
    unconfirmed: complete.unconfirmed + (viewByView?.unconfirmed ?? 0),
    unexamined: sum(threads, (thread) => thread.unexamined),
  };
}

function wholeRunsIn({ randomRuns, randomPlans, crashRuns, slowRuns }: Survey): number {
  return randomRuns + randomPlans + crashRuns + slowRuns;
}

export function effortOf(statistics: Survey): SearchEffort {
  const { program, viewByView } = statistics;
  if (program === undefined && viewByView !== null) return { unit: "views", count: viewByView.views };
  return { unit: "runs", count: (program?.runs ?? 0) + wholeRunsIn(statistics) };
}
