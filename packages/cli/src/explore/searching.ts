import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { truthy } from "@bft/core";
import { type Found, type Harmful, HarmSearch, merged, planFor, type SearchOptions, type Survey } from "@bft/search";
import { keptTranscript, writeTranscript } from "@bft/sim";
import { bundled } from "../command-line/bundled.js";
import { compileLess } from "../sim/engine.js";
import { isCausedBySignal } from "../sim/signalled.js";
import { explaining, type PinTexts, pinsOf } from "../sim/subject.js";
import type { Line } from "../terminal/line.js";
import { unusedIn } from "../user-code/custom-code.js";
import type { Unused } from "../user-code/simulated-module.js";
import { closingLines, cycleText, progressText, type Searched } from "./lines.js";
import { neverRanIn } from "./never-ran.js";
import { Overtime, UNFINISHED_STALL } from "./overtime.js";
import { processorMs } from "./processor-time.js";
import { UNCONFIRMED_MAX, type UnconfirmedRun, UnconfirmedRuns } from "./unconfirmed.js";

export interface SearchOrder extends Pick<SearchOptions, "mayGrow" | "withoutIdeas"> {
  /** `liars` and `crashes` are the most of each. The other options fix the cluster. */
  readonly pins: PinTexts;
  /** On the clock, however many threads work. */
  readonly budgetMs: number;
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

export type HelperOrder = Readonly<{ texts: PinTexts; options: SearchOptions }>;
export type HelperNews = Readonly<{
  survey: Survey;
  unused: Unused | null;
  lead: Found | null;
  found: Harmful | null;
  unconfirmed: readonly UnconfirmedRun[];
}>;

export const USUAL_BOUND = { views: 2, timeouts: 2 };
/** With a bound: the share of the time for the complete search. If that is not enough, the rest goes to samples. */
const FOR_THE_BOUND = 0.7;
/** Signals and the news of other threads wait at most this long. */
const SLICE_MS = 20;
/** The seeds of one command's threads are this far apart. */
const SEEDS_APART = 1_009;

/** The search of `bft sim explore`. It ends at the first harm. @throws CliError if the options are invalid */
export async function searchProtocol(order: SearchOrder): Promise<SearchResult> {
  compileLess();
  const { budgetMs, seed = 1, jobs = 1, bound = null, without = [], stopped = () => false } = order;
  const { liars, crashes, ...cluster } = order.pins;
  const texts = { f: "1", ...cluster, ...(without.length > 0 && { without: without.join() }) };
  const pins = await pinsOf(texts);
  const most = (text?: string) => (text === undefined ? undefined : Number(text));
  const faults = { liars: most(liars), crashes: most(crashes), mayGrow: order.mayGrow, withoutIdeas: order.withoutIdeas };
  const began = { atMs: performance.now(), processorMs: processorMs() };
  const elapsedMs = () => performance.now() - began.atMs;
  const hasHelp = bound === null && jobs > 1;
  const aloneMs = bound === null ? undefined : FOR_THE_BOUND * budgetMs;
  const unconfirmed = new UnconfirmedRuns();
  const options = { ...faults, seed, bound: bound ?? USUAL_BOUND, aloneMs, hasHelp, onUnconfirmed: unconfirmed.add };
  const search = explaining("the search", () => new HarmSearch(pins, options, elapsedMs));
  const portfolio = search.first;
  const helpers = startHelpers(hasHelp ? jobs - 1 : 0, { texts, options: { ...faults, seed, bound: null } });
  const survey = () => merged([portfolio.survey, ...truthy(helpers.surveys)]);
  const lead = () => search.lead ?? helpers.lead();
  let found = null as Harmful | null;
  async function searchUntil(isTimeUp: () => boolean): Promise<void> {
    while (found === null && !search.isOver && !isTimeUp() && !stopped()) {
      const untilMs = elapsedMs() + SLICE_MS;
      while (found === null && !search.isOver && elapsedMs() < untilMs) found = explaining("the search", () => search.step());
      order.onProgress?.(() => progressText(survey(), portfolio.isComplete ? null : portfolio.latest, lead()));
      await setImmediate();
      found ??= helpers.found();
    }
  }
  try {
    await searchUntil(() => elapsedMs() >= budgetMs);
    const overtime = new Overtime(() => search.stalling, budgetMs);
    await searchUntil(() => overtime.isOver);
    if (found === null && !stopped()) for (const plan of overtime.unfinished) unconfirmed.add(plan, UNFINISHED_STALL);
  } finally {
    await helpers.close();
  }
  if (found !== null && (await isCausedBySignal(found, stopped))) found = null;
  const isHarmless = found === null;
  const last = lead();
  found ??= last && { ...last, lead: last.violation };
  const unused = unusedIn(pins.protocol);
  const searched: Searched = {
    neverRan: unused && neverRanIn([unused, ...truthy(helpers.unused)]),
    survey: survey(),
    plan: planFor(pins, []),
    options,
    // A protocol can leave the bound in its first step.
    isComplete: portfolio.isComplete && portfolio.survey.complete.states > 0,
    isInterrupted: isHarmless && !search.isOver && stopped(),
    elapsedMs: Math.round(elapsedMs()),
    processorMs: Math.round(processorMs() - began.processorMs),
  };
  return {
    ...searched,
    found: found && withTranscript(found),
    closing: found === null ? closingLines(searched) : [],
    unconfirmed: [...unconfirmed.take(), ...helpers.unconfirmed].slice(0, UNCONFIRMED_MAX),
  };
}

function startHelpers(count: number, { texts, options }: HelperOrder) {
  const surveys: Survey[] = [];
  const unused: (Unused | null)[] = [];
  let found: Harmful | null = null;
  let lead: Found | null = null;
  const unconfirmed: UnconfirmedRun[] = [];
  let failure: unknown = null;
  const workers = Array.from({ length: count }, (_, index) => {
    const workerData: HelperOrder = { texts, options: { ...options, seed: options.seed + (index + 1) * SEEDS_APART } };
    const worker = new Worker(bundled("explore-worker.js"), { workerData });
    worker.on("message", (news: HelperNews) => {
      surveys[index] = news.survey;
      unused[index] = news.unused;
      found ??= news.found;
      lead ??= news.lead;
      unconfirmed.push(...news.unconfirmed);
    });
    return worker.on("error", (error) => {
      failure ??= error;
    });
  });
  return {
    surveys,
    unused,
    unconfirmed,
    lead: () => lead,
    /** @throws the error of a thread that has failed */
    found(): Harmful | null {
      if (failure !== null) throw failure;
      return found;
    },
    close: () => Promise.all(workers.map((worker) => worker.terminate())),
  };
}

function withTranscript(found: Harmful): NonNullable<SearchResult["found"]> {
  const { plan, violation } = found;
  const purpose = [violation.what, cycleText(found) ?? []].flat().join(" ");
  return { ...found, transcript: writeTranscript(keptTranscript(purpose, plan, violation)) };
}
