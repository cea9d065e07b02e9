import { CliError } from "@bft/basics/cli-error";
import { range } from "@bft/core";
import { seedFor } from "@bft/search";
import type { Plan } from "@bft/sim";
import { type SearchBudget, stopwatch } from "../runner/clock.ts";
import { USUAL_BOUND } from "../simulated/searches.ts";
import { TrialProcess } from "./process.ts";
import { combined, isBrief, isOpen, type MutantFate, UNTESTED } from "./report.ts";
import { extraPassMs, fillingJobs, laterPassMs, type MutationSchedule } from "./schedule.ts";
import type { BaselineFinding, TrialOrder } from "./trial.ts";

/** A mutant or the unchanged file, with what its searches have shown so far. */
export interface MutantCandidate {
  readonly mutant: TrialOrder["mutant"];
  fate: MutantFate;
}

/** What all searches have in common. */
export interface PassSettings extends Pick<TrialOrder, "original" | "fixed" | "options" | "known"> {
  /** The runs of the user's saved findings. */
  readonly saved: readonly Plan[];
  readonly jobs: number;
  readonly schedule: MutationSchedule;
  readonly unit: SearchBudget["unit"];
}

/**
 * Shares the budget among the mutants. Most of them fall within seconds, and the few that survive are the ones that the
 * user wants to know about. So the first pass searches the unchanged file, the next ones search each mutant briefly,
 * and the survivors get all the time that is left, the least searched one first.
 */
export class MutationPasses {
  readonly baseline: MutantCandidate = { mutant: null, fate: UNTESTED };
  /** By id. The first one ends all searches, because it could catch any mutant. */
  readonly baselineFindings = new Map<string, BaselineFinding>();
  /** 0 is the pass of the unchanged file. */
  number = 0;
  readonly #settings: PassSettings;
  readonly #stopped: () => boolean;
  readonly #jobs: readonly TrialProcess[];
  /** The saved runs, and then those that have caught a mutant. One attack often suits several mistakes. */
  readonly #plans: Plan[];
  /** How many of those each candidate has had. */
  readonly #plansTried = new Map<MutantCandidate, number>();
  readonly #elapsedMs = stopwatch("clock");
  /** The time for which hanging mutants have kept a job, and the work of all trials. Both are divided by the jobs. */
  #waitedMs = 0;
  #workMs = 0;

  constructor(settings: PassSettings, stopped: () => boolean) {
    this.#settings = settings;
    this.#stopped = () => stopped() || this.baselineFindings.size > 0;
    this.#jobs = range(settings.jobs).map(() => new TrialProcess());
    this.#plans = [...settings.saved];
  }

  /** In the unit of the budget. */
  get usedMs(): number {
    return this.#settings.unit === "work" ? this.#workMs : this.#elapsedMs() - this.#waitedMs;
  }

  get leftMs(): number {
    return this.#settings.schedule.budgetMs - this.usedMs;
  }

  /** @throws CliError if the unchanged file can't be searched */
  run(mutants: readonly MutantCandidate[]): Promise<void> {
    return this.#allPasses(mutants).finally(() => Promise.all(this.#jobs.map((job) => job.close())));
  }

  async #allPasses(mutants: readonly MutantCandidate[]): Promise<void> {
    const { jobs, schedule, original } = this.#settings;
    await this.#pass(fillingJobs([this.baseline], jobs), () => schedule.baselineMs);
    const { fate } = this.baseline;
    if (!isOpen(fate)) throw new CliError("module-failed", `${original.name} fails without any change: ${fate.reason}`, 2);
    for (const ms of schedule.briefPassesMs) await this.#pass(mutants, () => (this.number === 1 || this.leftMs > ms ? ms : null));
    const timeFor = (waiting: number) => laterPassMs(this.leftMs, waiting, jobs);
    const survivors = () => mutants.filter((each) => isOpen(each.fate));
    while (survivors().length > 0 && timeFor(1) !== null && !this.#stopped()) {
      const leastFirst = survivors().sort((a, b) => a.fate.searched.views - b.fate.searched.views);
      await this.#pass(fillingJobs(leastFirst, jobs), timeFor);
    }
    const extraFor = (waiting: number) => extraPassMs(schedule.atMostMs - this.usedMs, waiting, jobs);
    const tooBrief = () => survivors().filter((each) => isBrief(each.fate));
    while (tooBrief().length > 0 && extraFor(1) !== null && !this.#stopped())
      await this.#pass(fillingJobs(tooBrief(), jobs), extraFor);
  }

  async #pass(candidates: readonly MutantCandidate[], timeFor: (waiting: number) => number | null): Promise<void> {
    // All jobs take from the same iterator.
    const waiting = candidates.entries();
    const work = async (job: TrialProcess) => {
      for (const [place, candidate] of waiting) {
        const ms = timeFor(candidates.length - place);
        if (ms !== null && this.#isWanted(candidate)) await this.#try(job, candidate, ms, place - candidates.indexOf(candidate));
      }
    };
    await Promise.all(this.#jobs.map(work));
    this.number += 1;
  }

  #isWanted({ fate }: MutantCandidate): boolean {
    return isOpen(fate) && !this.#stopped();
  }

  /** @param repeat 0 for the first search of this candidate in this pass */
  async #try(job: TrialProcess, candidate: MutantCandidate, ms: number, repeat: number): Promise<void> {
    const { jobs, schedule, unit, options, original, fixed, known } = this.#settings;
    const { mutant, fate: before } = candidate;
    // The exhaustive search would do the same in each job.
    const bound = repeat === 0 ? USUAL_BOUND : null;
    const order: TrialOrder = {
      original,
      mutant,
      fixed,
      known,
      options: { ...options, bound, seed: seedFor(options.seed, `${mutant?.id} ${this.number} ${repeat}`) },
      plans: this.#plans.slice(this.#plansTried.get(candidate)),
      isFirst: before.state === "untested",
      compares: this.number > schedule.briefPassesMs.length && repeat === 0 && before.actsDifferently === undefined,
      budget: { unit, ms },
    };
    this.#plansTried.set(candidate, this.#plans.length);
    const tookMs = stopwatch("clock");
    const { fate, isSpoiled } = await job.try(order, {
      isWanted: () => this.#isWanted(candidate),
      onBaselineFinding: (finding) => this.baselineFindings.set(finding.id, finding),
      onCatch: (plan) => this.#plans.push(plan),
    });
    candidate.fate = combined(candidate.fate, fate);
    // How much a mutant has done before it was stopped depends on the machine.
    this.#workMs += (isSpoiled ? ms : (fate.searched.workMs ?? 0)) / jobs;
    // The others must not pay for the wait.
    if (isSpoiled) this.#waitedMs += Math.max(0, tookMs() - ms) / jobs;
  }
}
