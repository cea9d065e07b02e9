import { mostFaulty } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { canMix, type Pins, type Plan, simProtocolNamed } from "@bft/sim";
import { isProgramProtocol } from "@bft/sim/program";
import { explore, NO_PROGRESS, type Progress } from "./complete/search.js";
import { type Finding, failing } from "./driver/finding.js";
import type { Freedom } from "./driver/freedoms.js";
import { tuningWithout } from "./driver/ideas.js";
import type { SampleOptions } from "./driver/options.js";
import { planFor } from "./driver/plan.js";
import type { Tuning } from "./driver/tuning.js";
import { CrashPoints } from "./samplers/crash-points.js";
import { RandomPlans } from "./samplers/random-plans.js";
import { Walks } from "./samplers/walk.js";
import { RoundSearch } from "./targets/dag/search.js";
import { MachineSearch } from "./targets/machines/search.js";
import { ViewSearch } from "./targets/plain/search.js";
import { ProgramSearch, type ProgramSurvey } from "./targets/programs/search.js";
import { PROGRAM_TUNING } from "./targets/programs/tuning.js";

/** By default, the complete search has only one liar. */
export interface SearchOptions extends SampleOptions {
  /** The bound of the complete search. Null if another thread does that search. */
  readonly bound: Readonly<{ views: number; timeouts: number }> | null;
  /**
   * If set, only the bound matters: the complete search runs alone for so long, and the portfolio ends with it.
   * The other searches only get the time after that.
   */
  readonly aloneMs?: number | undefined;
  /** Whether other threads run the searches that sample. */
  readonly hasHelp?: boolean | undefined;
}

/** A finding, and the search that has made it. */
export type Found = Finding & {
  readonly by: "complete" | "view-by-view" | "single-steps" | "slow-links" | "random-plans" | "crash-points";
};

/** What has been searched so far. */
export interface Survey {
  /** The complete search, at the moment when it last completed a view. */
  complete: Readonly<Progress>;
  /** Why the protocol allows no complete search. */
  whyNotComplete: string | null;
  /** Null if the protocol does not say in which view a replica is. `word` is set if it has no views. */
  viewByView: Readonly<{ views: number; deepest: number; sizes: readonly number[]; unconfirmed: number; word?: "round" }> | null;
  /** Only for a program that tolerates lies. */
  program?: ProgramSurvey;
  randomRuns: number;
  slowRuns: number;
  /** Runs as in `bft sim run`. */
  randomPlans: number;
  /** Runs with a crash at a chosen moment. */
  crashRuns: number;
  /** What the adversary has done in some run. */
  used: readonly Freedom[];
}

interface Part {
  readonly by: Found["by"];
  /** Its share of the time, once the portfolio has run for so long. */
  share(elapsedMs: number): number;
  step(): Finding | null;
  /** The time that it has used, divided by its share. */
  turn: number;
}

const SLOW_TIMEOUT_MS = 200;
/** Each seed has its own numbers of random runs. */
const RUNS_PER_SEED = 1_000_000;

/** The search view by view that suits the protocol. @throws RangeError if the options are invalid */
export function viewSearchFor(pins: Pins, options: SampleOptions): ViewSearch | MachineSearch | RoundSearch {
  const { usesRuntime, hasLinks } = protocolNamed(planFor(pins, []).protocol);
  if (hasLinks === true) return new RoundSearch(pins, options);
  return usesRuntime === true ? new ViewSearch(pins, options) : new MachineSearch(pins, options);
}

/** Shares the time between all searches of `bft sim explore` (README.md). */
export class Portfolio {
  readonly survey: Survey = {
    complete: NO_PROGRESS,
    whyNotComplete: null,
    viewByView: null,
    randomRuns: 0,
    slowRuns: 0,
    randomPlans: 0,
    crashRuns: 0,
    used: [],
  };
  readonly #options: SearchOptions;
  readonly #tuning: Tuning["portfolio"];
  readonly #now: () => number;
  readonly #beganMs: number;
  readonly #parts: Part[] = [];
  /** What the complete search is doing at the moment. */
  latest: Readonly<Progress> = NO_PROGRESS;

  /** @param now a clock in milliseconds. @throws RangeError if the options are invalid */
  constructor(pins: Pins, options: SearchOptions, now: () => number) {
    const plan = planFor(pins, []);
    const { toleratesLies, usesRuntime = false, hasSecretViews = false, hasLinks } = protocolNamed(plan.protocol);
    const { bound, aloneMs, liars = toleratesLies ? Math.max(1, mostFaulty(plan)) : 0 } = options;
    this.#options = options;
    this.#now = now;
    this.#beganMs = now();
    this.#tuning = tuningWithout(options.withoutIdeas).portfolio;
    const { headStartMs, simulationsFromMs, oneFile, machines, withHelp } = this.#tuning;
    const shares = usesRuntime ? oneFile : machines;
    const startMs = hasSecretViews ? 0 : headStartMs;
    const laterMs = usesRuntime ? simulationsFromMs : startMs;
    const from = (ms: number, share: number) => (elapsedMs: number) => (elapsedMs >= (aloneMs ?? ms) ? share : 0);
    // A number of liars suits only the f for which it was chosen.
    const mayGrow = options.mayGrow === true && options.liars === undefined;
    const randomPlans = this.#wholeRuns(new RandomPlans(pins, { ...options, mayGrow }), "randomPlans");
    const protocol = simProtocolNamed(plan.protocol);
    if (isProgramProtocol(protocol) && toleratesLies && aloneMs === undefined) {
      const { fromMs, share } = PROGRAM_TUNING.randomPlans;
      this.#add("view-by-view", from(0, 1), this.#viewByView(new ProgramSearch(protocol, pins, { ...options, liars, mayGrow })));
      // Most random plans restart replicas.
      if (options.crashes !== 0) this.#add("random-plans", from(fromMs, share), randomPlans);
      return;
    }
    if (!hasSecretViews)
      this.#add("view-by-view", from(0, 1), this.#viewByView(viewSearchFor(pins, { ...options, liars, mayGrow })));
    this.#add("single-steps", from(startMs, shares.singleSteps), this.#singleSteps(new Walks(pins, liars)));
    // A bound is about a small cluster with two requests.
    if (aloneMs === undefined) {
      const crashPoints = this.#wholeRuns(new CrashPoints(pins, options), "crashRuns");
      this.#add("random-plans", from(laterMs, shares.randomPlans), randomPlans);
      if (canMix(plan.protocol) && pins.mode === undefined) {
        const mixed = new RandomPlans({ ...pins, mode: "mixed" }, { ...options, mayGrow });
        const share = shares.mixedPlans * (hasLinks === true ? this.#tuning.mixedPlansWithLinks : 1);
        this.#add("random-plans", from(laterMs, share), this.#wholeRuns(mixed, "randomPlans"));
      }
      if (!hasSecretViews) this.#add("crash-points", from(laterMs, shares.crashPoints), crashPoints);
    }
    if (bound === null) return;
    if (aloneMs === undefined) this.#add("slow-links", from(laterMs, shares.slowLinks), () => this.#slowLinks(plan));
    const search = explore(pins, { ...bound, liars: options.liars ?? Math.min(1, liars) });
    const { quickMs, completeAtFirst, complete } =
      usesRuntime && options.hasHelp === true ? withHelp : { ...this.#tuning, ...shares };
    const share = (elapsedMs: number) => {
      if (aloneMs !== undefined) return Number(elapsedMs < aloneMs);
      if (elapsedMs < startMs) return 0;
      return elapsedMs < quickMs ? completeAtFirst : complete;
    };
    this.#add("complete", share, () => this.#complete(search));
  }

  get isComplete(): boolean {
    return this.survey.complete.views === this.#options.bound?.views;
  }

  /** True if more time would change nothing. */
  get isOver(): boolean {
    return this.#options.aloneMs !== undefined && this.isComplete;
  }

  /** Works for a moment. @throws RangeError if only the bound matters, and the protocol allows no complete search */
  step(): Found | null {
    const beganMs = this.#now();
    const elapsedMs = beganMs - this.#beganMs;
    const part = this.#parts.filter(({ share }) => share(elapsedMs) > 0).reduce((a, b) => (b.turn < a.turn ? b : a));
    const found = part.step();
    // A part that has had no share yet must not catch up afterwards.
    for (const each of this.#parts) each.turn = Math.max(each.turn, part.turn);
    part.turn += (this.#now() - beganMs) / part.share(elapsedMs);
    return found && { ...found, by: part.by };
  }

  #add(by: Part["by"], share: Part["share"], step: Part["step"]): void {
    this.#parts.push({ by, share, step, turn: 0 });
  }

  #end(name: Part["by"]): void {
    this.#parts.splice(
      this.#parts.findIndex(({ by }) => by === name),
      1,
    );
  }

  #viewByView(search: ProgramSearch | ViewSearch | MachineSearch | RoundSearch): Part["step"] {
    const note = () => {
      const { views, deepest, sizes, unconfirmed } = search;
      this.survey.viewByView = { views, deepest, sizes, unconfirmed, ...(search instanceof RoundSearch && { word: "round" }) };
      if (search instanceof ProgramSearch) this.survey.program = search.survey;
    };
    note();
    return () => {
      const found = search.next();
      note();
      this.#noteUsed(search.used);
      return found;
    };
  }

  #singleSteps(walks: Walks): Part["step"] {
    const first = (this.#options.seed - 1) * RUNS_PER_SEED;
    return () => {
      const plan = walks.walk(first + ++this.survey.randomRuns);
      this.#noteUsed(walks.used);
      return plan && failing(plan);
    };
  }

  #wholeRuns(plans: RandomPlans | CrashPoints, count: "randomPlans" | "crashRuns"): Part["step"] {
    return () => {
      const before = plans.runs;
      const found = plans.next();
      this.survey[count] += plans.runs - before;
      this.#noteUsed(plans.used);
      return found;
    };
  }

  #noteUsed(freedoms: Iterable<Freedom>): void {
    const { survey } = this;
    for (const freedom of freedoms) if (!survey.used.includes(freedom)) survey.used = [...survey.used, freedom];
  }

  /** No fault, but all messages are so slow that the protocol must let its timeouts grow. */
  #slowLinks(plan: Plan): Finding | null {
    const { slowLinks } = this.#tuning;
    const delayMsMax = (slowLinks[this.survey.slowRuns++] as number) * SLOW_TIMEOUT_MS;
    if (this.survey.slowRuns === slowLinks.length) this.#end("slow-links");
    const network = { ...plan.network, delayMsMin: delayMsMax, delayMsMax, drop: 0 };
    return failing({ ...plan, network, settings: { ...plan.settings, viewChangeTimeoutMs: SLOW_TIMEOUT_MS } });
  }

  #complete(search: ReturnType<typeof explore>): Finding | null {
    const { survey } = this;
    try {
      const { done, value } = search.next();
      if (done === true) {
        this.#end("complete");
        survey.complete = { ...this.latest };
        return value && failing(value);
      }
      this.latest = value;
      if (value.views > 0) this.#noteUsed(value.liars[0]?.length === 0 ? ["restarts"] : ["restarts", "liars"]);
      survey.complete =
        value.views > survey.complete.views ? { ...value } : { ...survey.complete, unconfirmed: value.unconfirmed };
    } catch (error) {
      if (!(error instanceof RangeError) || this.#options.aloneMs !== undefined) throw error;
      this.#end("complete");
      survey.whyNotComplete = error.message;
    }
    return null;
  }
}
