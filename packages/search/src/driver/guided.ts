import { Random } from "@bft/basics/random";
import { ascending, invariant } from "@bft/core";
import type { Plan } from "@bft/sim";
import { workSoFar } from "@bft/sim/work";
import { SWARM_SIZE, Swarm } from "../tuning/swarm.ts";
import type { Tuning } from "../tuning/table.ts";
import { pickWeighted } from "./archive.ts";
import { type Case, Confirmations } from "./confirmations.ts";
import type { Confirm, Search, Suspicion, Target, Try } from "./contract.ts";
import type { Confirmation, Finding, Route } from "./finding.ts";
import type { Freedom } from "./freedoms.ts";
import type { SampleOptions } from "./options.ts";
import { type Choice, Pool } from "./pool.ts";
import { leaveUnjudged, workingOn } from "./referee.ts";
import { RoutedTries } from "./routes.ts";
import { Schedule } from "./schedule.ts";
import type { Survey } from "./survey.ts";

/** What a try has handed to the simulator. `script` is null if the run doesn't count as unconfirmed. */
type Question = Readonly<{ kind: string; look: string; script: Suspicion["script"] | null; route: Route | undefined }>;

/** The kinds of suspicions about liveness begin with one of these words. */
const STALLS = ["stall", "livelock"];

function isAboutStall({ kind }: Question): boolean {
  return STALLS.some((word) => kind.startsWith(word));
}

/** The search view by view: the one loop that chooses, keeps and confirms the runs of every target. */
export class GuidedSearch<State = unknown, Played extends Target<State> = Target<State>> implements Search {
  readonly target: Played;
  /** How many views have been played, and the most in one run. */
  views = 0;
  deepest = 0;
  /** Runs that looked wrong, but that the ordinary simulator could not repeat. */
  unconfirmed = 0;
  readonly used = new Set<Freedom>();
  readonly #sizes = new Set<number>();
  readonly #random: Random;
  readonly #swarm: Swarm;
  readonly #pools: readonly Pool<State>[];
  readonly #schedule: Schedule<State> | undefined;
  readonly #routed: RoutedTries<State> | undefined;
  readonly #repeats: SampleOptions["repeats"];
  readonly #judging: SampleOptions["judging"];
  readonly #onUnconfirmed: SampleOptions["onUnconfirmed"];
  readonly #confirmations = new Confirmations();
  readonly #pauses = new Map<string, { readonly until: number; readonly refuted: number }>();
  /** For each kind of suspicion: the count of work until which it is not examined. */
  readonly #restsUntil = new Map<string, number>();

  constructor(options: SampleOptions, targetFor: (common: Tuning) => Played) {
    const { seed, withoutIdeas, leads } = options;
    const random = new Random(seed, "view by view");
    this.#random = random;
    this.#repeats = options.repeats;
    this.#judging = options.judging;
    this.#onUnconfirmed = options.onUnconfirmed;
    this.#swarm = new Swarm(seed, withoutIdeas);
    const { common } = this.#swarm;
    this.target = targetFor(common);
    const { variants, adversaries, burst } = this.target;
    this.#pools = variants.map((variant) => new Pool(variant, random, common, burst));
    this.#schedule = adversaries && new Schedule(this.#pools, adversaries, random, this.#swarm);
    const loop = { target: this.target, pools: this.#pools, choose: () => this.#choose(), tryOf: this.#tryOf.bind(this) };
    this.#routed = leads && new RoutedTries(loop, leads, options);
  }

  get counts(): Partial<Survey> {
    const { views, deepest, unconfirmed } = this;
    const { word, counts, freedoms } = this.target;
    const viewByView = { views, deepest, sizes: ascending(this.#sizes), unconfirmed, ...(word && { word }) };
    return { ...counts, viewByView, used: [...this.used], freedoms };
  }

  get stalling(): Plan | null {
    return this.#confirmations.oldestSuspected?.suspected ?? null;
  }

  get look(): string | undefined {
    return this.#confirmations.oldestSuspected?.look;
  }

  next(): Finding | null {
    const mayResume = !this.#confirmations.isEmpty && this.#mayJudge();
    const confirmed = this.#confirmations.takeTurn(mayResume);
    if (confirmed !== null) return confirmed;
    try {
      if (this.#routed !== undefined) return this.#routed.next();
      const choice = this.#choose();
      return this.target.play(choice.from.state, this.#tryOf(choice));
    } finally {
      this.#schedule?.charge();
    }
  }

  resume(): Finding | null {
    return this.#confirmations.resumeSuspected();
  }

  #choose(): Choice<State> {
    if (this.#schedule !== undefined) {
      const choice = this.#schedule.choose();
      return { ...choice, adversary: this.target.adversaryFor?.(choice.from.state, choice.adversary) ?? choice.adversary };
    }
    const random = this.#random;
    const pool = pickWeighted(random, this.#pools, ({ variant }) => variant.share());
    invariant(pool !== undefined, "a target has a variant");
    const { variant } = pool;

    const seeksLivelock = random.chance(variant.livelocks ?? 0);
    const stall = seeksLivelock ? pool.pick("stalled") : null;
    if (stall !== null) return { pool, from: stall, seeksLivelock };

    const rates = random.below(SWARM_SIZE);
    const known = random.chance(variant.newRun ?? 0) ? null : pool.pick("dangerous");
    if (known === null)
      return { pool, from: { state: variant.begin(random, this.#swarm.tuningOf(rates)), rates }, seeksLivelock };
    const keepsRates = random.chance(this.#swarm.common.archive.sameRates);
    return { pool, from: keepsRates ? known : { ...known, rates }, seeksLivelock };
  }

  #tryOf({ pool, from: { rates }, seeksLivelock, adversary }: Choice<State>, route?: Route): Try<State> {
    return {
      variant: pool.variant.name,
      adversary,
      seeksLivelock,
      goesOn: this.#repeats !== undefined,
      random: this.#random,
      views: this.views,
      tuning: (style) => this.#swarm.tuningOf(rates, style),
      played: (views, { depth, replicas }) => {
        this.views += views;
        this.deepest = Math.max(this.deepest, depth);
        this.#sizes.add(replicas);
      },
      used: (freedoms) => this.#noteUsed(freedoms),
      reached: (state, score) => pool.add({ state, rates }, score),
      decided: (state, score) => void pool.decisions.add({ state, rates }, score),
      stalled: (state, length, cell) => pool.stalls.add({ state, rates }, length, cell),
      suspect: (kind, confirm, { look = "", script }) => this.#examine({ kind, look: `${kind} ${look}`, script, route }, confirm),
      doubt: (kind, confirm) => this.#examine({ kind, look: kind, script: null, route }, confirm),
      inspect: (work) => this.#begin({ kind: "inspection", look: "inspection", script: null, route }, work),
    };
  }

  #noteUsed(freedoms: Iterable<Freedom | false>): void {
    for (const freedom of freedoms) {
      if (freedom === false || this.used.has(freedom)) continue;
      invariant(this.target.freedoms[freedom] === "drawn", `a target that uses "${freedom}" declares that`);
      this.used.add(freedom);
    }
  }

  #examine(question: Question, confirm: Confirm): Finding | null {
    const hasTime = !isAboutStall(question) || this.#mayJudge();
    // One paused suspicion is enough to use the next credit. The report counts the others.
    const ask = () => (hasTime || this.stalling === null ? this.#confirm(question, confirm) : (this.#judging?.skip() ?? null));
    return this.#repeats === undefined ? ask() : this.#repeats.examine(question.look, ask, hasTime);
  }

  #mayJudge(): boolean {
    return this.#judging?.hasCredit !== false;
  }

  #confirm(question: Question, confirm: Confirm): Finding | null {
    const { kind } = question;
    const { until, refuted } = this.#pauses.get(kind) ?? { until: 0, refuted: 0 };
    if (this.views < until || workSoFar() < (this.#restsUntil.get(kind) ?? 0)) return null;
    const found = this.#restingIfCut(kind, () => this.#begin(question, confirming(confirm)));
    if (found === null) this.#pauses.set(kind, { until: this.views + refuted * this.target.pauseViews, refuted: refuted + 1 });
    return found;
  }

  /** The next suspicion of this kind would probably be cut short, too. So other tries first get as much work. */
  #restingIfCut(kind: string, confirm: () => Finding | null): Finding | null {
    const beganAt = workSoFar();
    try {
      return confirm();
    } catch (error) {
      const used = workSoFar() - beganAt;
      this.#restsUntil.set(kind, workSoFar() + used);
      throw error;
    }
  }

  #begin(question: Question, work: Confirmation): Finding | null {
    const { kind, look, script, route } = question;
    const isStall = isAboutStall(question);
    const judging = this.#judging;
    const paid = (piece: () => Finding | null) => (judging === undefined ? piece() : judging.spend(piece));
    const watched = (piece: () => Finding | null) => (script === null ? piece() : workingOn({ script, isStall }, piece));
    const begun: Case = {
      work,
      look,
      script,
      resume: (piece) => {
        // Whatever was suspected, only a run that doesn't recover is long enough to be paused.
        const found = paid(() => watched(() => (this.#repeats === undefined ? piece() : this.#repeats.count(look, piece))));
        return found && { ...found, route };
      },
      fail: () => {
        if (script === null) return;
        this.unconfirmed += 1;
        this.#onUnconfirmed?.(script(), kind);
      },
      giveUp: () => {
        if (script === null) return;
        this.unconfirmed += 1;
        leaveUnjudged({ script, isStall, why: "too many other long runs were waiting for their verdicts" });
      },
    };
    const begin = () => watched(() => this.#confirmations.begin(begun, () => !isStall || this.#mayJudge()));
    return isStall ? paid(begin) : begin();
  }
}

function* confirming(confirm: Confirm): Confirmation {
  const answer = confirm();
  return answer !== null && "next" in answer ? yield* answer : answer;
}
