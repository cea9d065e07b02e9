import { CliError } from "@bft/cluster/base/errors";
import { range } from "@bft/core";
import { seedFor } from "@bft/search";
import { USUAL_BOUND } from "../explore/searching.js";
import { tryInProcess } from "./process.js";
import { combined, type Fate, isOpen, UNTESTED } from "./report.js";
import { fillingJobs, laterPassMs, type Schedule } from "./schedule.js";
import type { Built, Flaw, TrialOrder } from "./trial.js";

/** A copy or the unchanged file, with what its searches have shown so far. */
export interface Candidate {
  readonly copy: Built | null;
  fate: Fate;
}

/** What all searches have in common. */
export interface Setting extends Omit<TrialOrder, "copy" | "isFirst" | "ms"> {
  readonly jobs: number;
  readonly schedule: Schedule;
}

/** Searches the unchanged file, then each copy briefly, and then the survivors for the rest of the time. */
export class Passes {
  readonly baseline: Candidate = { copy: null, fate: UNTESTED };
  /** By id. The first one ends all searches, because it could catch any copy. */
  readonly flaws = new Map<string, Flaw>();
  /** 0 is the pass of the unchanged file. */
  number = 0;
  readonly #setting: Setting;
  readonly #stopped: () => boolean;
  #endMs: number;

  constructor(setting: Setting, stopped: () => boolean) {
    this.#setting = setting;
    this.#stopped = () => stopped() || this.flaws.size > 0;
    this.#endMs = performance.now() + setting.schedule.budgetMs;
  }

  get leftMs(): number {
    return this.#endMs - performance.now();
  }

  /** @throws CliError if the unchanged file can't be searched */
  async run(copies: readonly Candidate[]): Promise<void> {
    const { jobs, schedule, original } = this.#setting;
    await this.#pass(fillingJobs([this.baseline], jobs), () => schedule.baselineMs);
    const { fate } = this.baseline;
    if (!isOpen(fate)) throw new CliError("module-failed", `${original.name} fails without any change: ${fate.reason}`, 2);
    await this.#pass(copies, () => schedule.firstPassMs);
    const timeFor = (waiting: number) => laterPassMs(this.leftMs, waiting, jobs);
    const survivors = () => copies.filter((each) => isOpen(each.fate));
    while (survivors().length > 0 && timeFor(1) !== null && !this.#stopped()) {
      const leastFirst = survivors().sort((a, b) => a.fate.searched.processorMs - b.fate.searched.processorMs);
      await this.#pass(fillingJobs(leastFirst, jobs), timeFor);
    }
  }

  async #pass(candidates: readonly Candidate[], timeFor: (waiting: number) => number | null): Promise<void> {
    // All jobs take from the same iterator.
    const waiting = candidates.entries();
    const job = async () => {
      for (const [place, candidate] of waiting) {
        const ms = timeFor(candidates.length - place);
        if (ms !== null && this.#isWanted(candidate)) await this.#try(candidate, ms, place - candidates.indexOf(candidate));
      }
    };
    await Promise.all(range(this.#setting.jobs).map(job));
    this.number += 1;
  }

  #isWanted({ fate }: Candidate): boolean {
    return isOpen(fate) && !this.#stopped();
  }

  /** @param repeat 0 for the first search of this candidate in this pass */
  async #try(candidate: Candidate, ms: number, repeat: number): Promise<void> {
    const { jobs, schedule: _, options, ...common } = this.#setting;
    const { copy } = candidate;
    const seed = seedFor(options.seed, `${copy?.name} ${this.number} ${repeat}`);
    // The complete search would do the same in each job.
    const bound = repeat === 0 ? USUAL_BOUND : null;
    const beganMs = performance.now();
    const fate = await tryInProcess(
      { ...common, copy, ms, isFirst: candidate.fate.state === "untested", options: { ...options, seed, bound } },
      { isWanted: () => this.#isWanted(candidate), onFlaw: (flaw) => this.flaws.set(flaw.id, flaw) },
    );
    candidate.fate = combined(candidate.fate, fate);
    // The others must not pay for the wait.
    if (fate.state === "hangs" || fate.searched.unfinished > 0)
      this.#endMs += Math.max(0, performance.now() - beganMs - ms) / jobs;
  }
}
