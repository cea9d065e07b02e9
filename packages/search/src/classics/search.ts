import { Random } from "@bft/basics/random";
import { range, sum, without } from "@bft/core";
import {
  type Attack,
  type Classic,
  type ClassicSize,
  hasInput,
  MAX_ROUNDS,
  type Opening,
  promisesOf,
  roundsOf,
  timingOf,
  type Value,
} from "@bft/core/classics";
import { Audit } from "./audit.ts";
import { groupsOf, product } from "./choices.ts";
import type { Coverage } from "./coverage.ts";
import { DeliverySearch } from "./deliveries.ts";
import { type ClassicCrash, type ClassicFinding, findingOf, runOrError, shrink } from "./finding.ts";
import { refuseIgnoredScope } from "./ignored-scope.ts";
import { LostState, unrepeatable } from "./lost-state.ts";
import { Outcomes } from "./outcomes.ts";
import { RoundSearch } from "./rounds.ts";
import { Sample } from "./sample.ts";
import { INTERPRETER, type Task, TooLarge, type Work } from "./task.ts";

/** What to search. The search lists all groups of liars, so it suits no more than about a dozen replicas. */
export interface ClassicOptions extends ClassicSize {
  /** Exactly these replicas lie. By default, the search tries each group of up to `mostLiars`. */
  readonly liars?: readonly number[] | undefined;
  /** The default is f. */
  readonly mostLiars?: number | undefined;
  /** By replica. By default, the search tries all inputs. */
  readonly inputs?: readonly (Value | null)[] | undefined;
  /** The bound on asynchronous rounds. */
  readonly phases?: number | undefined;
  readonly seed?: number | undefined;
}

/** One finding for each broken promise, one crash for each error, and what was tried. */
export interface ClassicResult {
  readonly findings: readonly ClassicFinding[];
  readonly crashes: readonly ClassicCrash[];
  readonly coverage: Coverage;
}

export const USUAL_PHASES = 3;
/** The samples that look for lost variables, before the search begins. In a large cluster, one can take seconds. */
const TRIALS = { small: 16, large: 1 };
/**
 * In a small cluster, the complete search begins alone, so that its findings don't depend on the seed.
 * While it is likely to end, few steps go to samples. Otherwise, half of them do.
 */
const SHARING = { aloneUntil: 50_000, likelyUntil: 500_000, fewPeriod: 64 };
/** The most replicas in a small cluster. */
const SMALL = { withOneLiar: 6, withMore: 4 };
const ERRORS_MAX = 5;

/** Tries every attack on a classic. As long as that has not finished, it also tries random attacks. */
export class ClassicSearch {
  readonly #options: ClassicOptions;
  readonly #task: Task;
  readonly #lost: LostState;
  readonly #phases: number | null;
  readonly #liarGroups: readonly (readonly number[])[];
  readonly #found = new Map<string, ClassicFinding | ClassicCrash>();
  readonly #unshrunk: Work[] = [];
  #openingsDone = 0;
  #samples = 0;
  #obstacle: string | null = null;

  /** @throws ClassicMisuse */
  constructor(classic: Classic, options: ClassicOptions) {
    const { replicas, faults, liars, mostLiars = faults, phases = USUAL_PHASES } = options;
    const rounds = roundsOf(classic, options);
    this.#options = options;
    this.#liarGroups = liars ? [liars] : range(mostLiars + 1).flatMap((size) => groupsOf(range(replicas), size));
    this.#phases = timingOf(classic) === "asynchronous rounds" ? Math.min(phases, Math.floor((MAX_ROUNDS - 1) / rounds)) : null;
    this.#lost = new LostState(classic);
    this.#task = {
      classic,
      interpreter: INTERPRETER,
      lastRound: this.#phases === null ? null : this.#phases * rounds,
      counts: { states: 0, choices: 0 },
      tested: new Set(),
      suspect: (harm, attack) => this.#suspect(harm, attack),
    };
  }

  /** True at any moment. */
  get result(): ClassicResult {
    const found = [...this.#found.values()];
    const { faults, liars = null, mostLiars = faults, inputs } = this.#options;
    const openings = sum(this.#liarGroups, (group) => this.#inputsWith(group).reduce((all, { length }) => all * length, 1));
    return {
      findings: found.filter((each) => "breach" in each),
      crashes: found.filter((each) => "error" in each),
      coverage: {
        isComplete: this.#openingsDone === openings,
        liars: liars ?? mostLiars,
        hasAllInputs: inputs === undefined,
        phases: this.#phases,
        openings,
        openingsDone: this.#openingsDone,
        ...this.#task.counts,
        samples: this.#samples,
        obstacle: this.#obstacle,
        untested: without(promisesOf(this.#task.classic.problem), ...this.#task.tested),
      },
    };
  }

  /** While this is true, the latest findings can still get shorter. */
  get isShrinking(): boolean {
    return this.#unshrunk.length > 0;
  }

  /** Pauses after each step, and ends only if it has tried everything. @throws a misuse of the interface */
  *work(): Work {
    const complete = this.#tryEverything();
    const samples = this.#sampleForever();
    const { replicas, faults, mostLiars = faults } = this.#options;
    const isSmall = replicas <= (mostLiars > 1 ? SMALL.withMore : SMALL.withOneLiar);
    yield* this.#lookForLostState(isSmall ? TRIALS.small : TRIALS.large);
    for (let step = 0; ; step++) {
      const isSampled = this.#obstacle !== null || isTurnOfSamples(step, isSmall);
      const { done } = (isSampled ? samples : complete).next();
      for (const shrinking of this.#unshrunk) yield* shrinking;
      this.#unshrunk.length = 0;
      if (done === true && this.#obstacle === null) return;
      yield;
    }
  }

  *#lookForLostState(trials: number): Work {
    const random = new Random(0);
    const task = { ...this.#task, classic: this.#lost.watched, suspect: () => undefined };
    for (const _ of range(trials)) this.#lost.check(yield* new Sample(task, this.#drawOpening(random), random).run());
  }

  /** Once a step has lost a variable, an opening is done only after its audit. Findings don't wait for that. */
  *#tryEverything(): Work {
    const lost = this.#lost;
    const watched = { ...this.#task, classic: lost.watched };
    const tooLarge = yield* this.#tryOpenings(
      () => watched,
      () => !lost.isSuspected,
    );
    this.#obstacle = lost.blindSpot() ?? tooLarge;
    if (this.#obstacle !== null || !lost.isSuspected) return;
    const audited = () => ({
      ...this.#task,
      interpreter: new Audit(lost),
      counts: { states: 0, choices: 0 },
      suspect: () => undefined,
    });
    const unfinished = yield* this.#tryOpenings(audited, () => true);
    this.#obstacle = unfinished === null ? lost.blindSpot() : `the rules keep ${lost.variables} outside replica.remember`;
  }

  /** Searches the openings that are not done. Returns the limit that has stopped it, if any. */
  *#tryOpenings(newTask: () => Task, isConclusive: () => boolean): Work<string | null> {
    const { replicas, faults } = this.#options;
    let index = 0;
    try {
      for (const liars of this.#liarGroups) {
        const task = newTask();
        const outcomes = new Outcomes(task, replicas, liars);
        const deliveries = timingOf(task.classic) === "no rounds" ? new DeliverySearch(task) : null;
        for (const inputs of product(this.#inputsWith(liars))) {
          if (index++ < this.#openingsDone) continue;
          const opening = { replicas, faults, liars, inputs };
          yield* deliveries?.run(opening) ?? new RoundSearch(task, opening, outcomes).run();
          if (isConclusive() && this.#lost.blindSpot() === null) this.#openingsDone += 1;
        }
      }
      return null;
    } catch (error) {
      if (!(error instanceof TooLarge)) throw error;
      return error.message;
    }
  }

  *#sampleForever(): Work {
    const random = new Random(this.#options.seed ?? 1);
    for (;;) {
      const attack = yield* new Sample(this.#task, this.#drawOpening(random), random).run();
      if (this.#lost.isSuspected) this.#lost.check(attack);
      this.#samples += 1;
      yield;
    }
  }

  /** Validity needs equal inputs, which independent draws would rarely give. */
  #drawOpening(random: Random): Opening {
    const { replicas, faults } = this.#options;
    const liars = random.pick(this.#liarGroups);
    const shared = random.pick([random.pick(this.#task.classic.values), null, null]);
    const inputs = this.#inputsWith(liars).map((choices) => (choices.includes(shared) ? shared : random.pick(choices)));
    return { replicas, faults, liars, inputs };
  }

  /** The inputs that each replica can have. */
  #inputsWith(liars: readonly number[]): readonly (readonly (Value | null)[])[] {
    const { problem, values } = this.#task.classic;
    return range(this.#options.replicas).map((id) => {
      if (liars.includes(id) || !hasInput(problem, id)) return [null];
      const given = this.#options.inputs?.[id] ?? null;
      return given === null ? values : [given];
    });
  }

  #suspect(harm: string, attackOf: () => Attack): void {
    const { classic } = this.#task;
    if (this.#found.has(harm)) return;
    const isPromise = promisesOf(classic.problem).some((promise) => promise === harm);
    if (!isPromise && this.#found.size >= ERRORS_MAX) return;
    const attack = attackOf();
    this.#lost.check(attack);
    this.#lost.refuseSharedData();
    refuseIgnoredScope(classic, attack);
    const found = findingOf(classic, attack, harm);
    if (found !== null) {
      this.#found.set(harm, found);
      this.#unshrunk.push(shrink(classic, found.attack, harm, (smaller) => this.#found.set(harm, smaller)));
      return;
    }
    // An error of the rules can end the run before it is judged.
    const error = runOrError(classic, attack);
    if (typeof error !== "string") throw unrepeatable();
    this.#suspect(error, () => attack);
  }
}

function isTurnOfSamples(step: number, isSmall: boolean): boolean {
  if (!isSmall || step >= SHARING.likelyUntil) return step % 2 === 0;
  return step >= SHARING.aloneUntil && step % SHARING.fewPeriod === 0;
}

const STEPS_PER_PAUSE = 100;
const USUAL_STEPS = 5_000_000;

/** A whole search, which ends after so many `steps` at the latest. Each step runs the rules about once. */
export function* searchClassic(classic: Classic, options: ClassicOptions & { readonly steps?: number }): Work<ClassicResult> {
  const { steps = USUAL_STEPS } = options;
  const search = new ClassicSearch(classic, options);
  const work = search.work();
  for (let step = 1; step <= steps && work.next().done !== true; step++) if (step % STEPS_PER_PAUSE === 0) yield;
  return search.result;
}
