import type { Bundle } from "@bft/modules";
import type { Finding, SearchOptions } from "@bft/search";
import { type Pins, type Plan, simulate, writeTranscript } from "@bft/sim";
import { type SearchBudget, stopwatch } from "../runner/clock.ts";
import type { SearchThread } from "../runner/loop.ts";
import { runSearch } from "../runner/search.ts";
import { Timetable } from "../runner/timetable.ts";
import { faultlessPlans } from "../simulated/faultless.ts";
import { identifiedInTime } from "../simulated/finding.ts";
import { type CampaignProgress, campaignOf, countsOf, setUpInTime } from "../simulated/searches.ts";
import { transcriptInTime } from "../simulated/transcripts.ts";
import { allowBundle, allowService, loadUserCode } from "../user-code/custom-code.ts";
import { MutantComparison } from "./comparison.ts";
import { endingOf, mightBeKnown, planToShare, sameFailureOf } from "./judge.ts";
import { type Mutant, PROBE } from "./mutant.ts";
import type { MutantFate } from "./report.ts";

/** A module that is ready to run under this name. */
export type BuiltProtocol = Readonly<{ name: string; bundle: Bundle }>;

/** What a process is told about one search. */
export interface TrialOrder {
  readonly original: BuiltProtocol;
  /** Null for the search of the unchanged file. */
  readonly mutant: (BuiltProtocol & Pick<Mutant, "id" | "kind">) | null;
  readonly fixed: Pins;
  readonly options: SearchOptions;
  readonly known: ReadonlySet<string>;
  /** The runs of saved findings, and those that have caught other mutants, unless an earlier search has had them. */
  readonly plans: readonly Plan[];
  /** False if an earlier search has had the runs without faults. */
  readonly isFirst: boolean;
  /** Whether to find out if the mutant acts differently. */
  readonly compares: boolean;
  /** For all of that, and the search. */
  readonly budget: SearchBudget;
}

/** A finding of the unchanged file that is not known. */
export type BaselineFinding = Readonly<{ id: string; what: string; transcript: string }>;

/** What that process says. Each fate replaces the one before. */
export type TrialMessage = Readonly<
  | { kind: "fate"; fate: MutantFate }
  | { kind: "baseline finding"; finding: BaselineFinding }
  | { kind: "catch"; plan: Plan }
  | { kind: "finished"; isSpoiled: boolean }
>;

/** A mutant is searched at least this long, however small the budget is. */
const SEARCH_MS_MIN = 1_000;

/** All trials of a process are about one file. */
let comparison: MutantComparison | undefined;

/**
 * One search of one mutant, until its first finding that counts. The cheap runs come first: those without any fault,
 * and those that have caught other mutants. Then follows the search of `bft test`.
 *
 * A finding says something about the mutant only if the unchanged file passes the same run. If that fails too, the
 * user has a real bug, which could catch any mutant. Unless that bug is known, it ends the whole test.
 */
export class MutantTrial {
  readonly #order: TrialOrder;
  readonly #tell: (progress: TrialMessage) => void;
  readonly #timetable: Timetable;
  readonly #processorMs = stopwatch("cpu");
  readonly #workMs = stopwatch("work");
  #threads: readonly CampaignProgress[] = [];
  #ending: Omit<MutantFate, "searched"> | null = null;
  #hasBaselineFinding = false;
  #isReached = false;
  #differs: boolean | undefined;
  #excused = 0;
  #unfinished = 0;

  constructor(order: TrialOrder, tell: (progress: TrialMessage) => void) {
    this.#order = order;
    this.#tell = tell;
    this.#timetable = new Timetable(order.budget, { stopped: () => false });
    Reflect.set(globalThis, PROBE, (value: unknown) => {
      this.#isReached = true;
      return value;
    });
  }

  get fate(): MutantFate {
    const { tried, unconfirmed } = countsOf(this.#threads);
    const { views, runs } = tried;
    const processorMs = Math.round(this.#processorMs());
    const work = this.#order.budget.unit === "work" && { workMs: Math.round(this.#workMs()) };
    const searched = { views, runs, unconfirmed, excused: this.#excused, unfinished: this.#unfinished, processorMs, ...work };
    const survival = this.#isReached ? "survived" : "never-ran";
    const state = views + runs === 0 ? "untested" : survival;
    return { state, by: null, reason: null, actsDifferently: this.#differs, searched, ...this.#ending };
  }

  get #isOver(): boolean {
    return this.#ending !== null || this.#hasBaselineFinding;
  }

  /** @throws RangeError if the mutant can't be loaded */
  async run(): Promise<void> {
    const { original, mutant, options, plans, isFirst, compares, budget } = this.#order;
    const usedMs = stopwatch(budget.unit);
    const { name: protocol, bundle } = mutant ?? original;
    allowBundle(protocol, bundle);
    allowBundle(original.name, original.bundle);
    await loadUserCode(this.#order.fixed);
    const fixed = { ...this.#order.fixed, protocol };
    for (const plan of isFirst ? faultlessPlans(fixed) : []) this.#simulate(plan, false);
    for (const plan of plans) {
      await allowService(plan.service);
      this.#simulate({ ...plan, protocol }, true);
    }
    comparison ??= new MutantComparison({ ...fixed, protocol: original.name }, options);
    if (compares && mutant !== null && !this.#isOver)
      this.#differs = this.#timetable.within("identifying", () => comparison?.differs(protocol, mutant.kind)) ?? undefined;
    // On a busy machine, a short search can end before its first run.
    for (
      let ms = Math.max(SEARCH_MS_MIN, budget.ms - usedMs());
      !this.#hasBaselineFinding && this.fate.state === "untested";
      ms *= 2
    )
      await this.#search(fixed, { ...budget, ms });
  }

  #simulate(plan: Plan, hasFaults: boolean): void {
    if (this.#isOver) return;
    const report = this.#timetable.within("identifying", () => simulate(plan));
    if (report === null || report.unconfirmed !== undefined) this.#unfinished += 1;
    else if (report.violation !== null) this.#judge({ plan, violation: report.violation }, hasFaults);
  }

  async #search(fixed: Pins, budget: SearchBudget): Promise<void> {
    const start = (options: SearchOptions, thread: SearchThread<Finding>) =>
      setUpInTime(thread, () => campaignOf({ fixed, options }, thread), { unexamined: 0 });
    const { progress } = await runSearch(start, [this.#order.options], {
      budget,
      until: "budget",
      stopped: () => this.#isOver,
      onFound: (finding) => {
        this.#judge(finding, true);
        const plan = this.#ending?.state === "caught" ? this.#timetable.within("reporting", () => planToShare(finding)) : null;
        if (plan !== null) this.#tell({ kind: "catch", plan });
      },
      onUnconfirmed: ({ unjudged }) => {
        if (unjudged !== undefined) this.#unfinished += 1;
      },
      onProgress: (latest) => {
        this.#threads = latest;
        this.#tell({ kind: "fate", fate: this.fate });
      },
    });
    this.#threads = progress;
  }

  #judge(failure: Finding, hasFaults: boolean): void {
    if (this.#isOver) return;
    const isJudged = this.#timetable.within("reporting", () => this.#blame(failure, hasFaults));
    if (isJudged !== true) this.#unfinished += 1;
  }

  /** False if the unchanged file has no verdict in this run, which then says nothing about the mutant. */
  #blame(failure: Finding, hasFaults: boolean): boolean {
    const { original, mutant, known } = this.#order;
    const shared = mutant === null ? failure : sameFailureOf(original.name, failure);
    if (shared === "unconfirmed") return false;
    // If only the mutant fails without a fault, that is its own doing, whatever it looks like.
    const isKnown = (hasFaults || shared !== null) && mightBeKnown(shared ?? failure, known);
    if (isKnown) this.#excused += 1;
    else if (shared === null) this.#ending = endingOf(failure.violation, hasFaults);
    else {
      const finding = baselineFindingOf(shared, this.#timetable);
      this.#hasBaselineFinding = true;
      this.#tell({ kind: "baseline finding", finding });
    }
    return true;
  }
}

function baselineFindingOf(failure: Finding, timetable: Timetable): BaselineFinding {
  const finding = identifiedInTime(failure, timetable);
  const { what } = finding.violation;
  return { id: finding.id, what, transcript: writeTranscript({ ...transcriptInTime(what, finding, timetable), trace: null }) };
}
