import { harmOf } from "@bft/observe";
import { Campaign, type Finding, type Route, type SearchOptions, type Survey } from "@bft/search";
import { changeablePlan, type Pins, type Plan, type Signature, signatureOf } from "@bft/sim";
import { Overtime, UNFINISHED_STALL } from "../explore/overtime.js";
import { type UnconfirmedRun, UnconfirmedRuns } from "../explore/unconfirmed.js";
import { explaining, type PinTexts } from "../sim/subject.js";
import { latestCrashIn, renewPrograms, unusedIn } from "../user-code/custom-code.js";
import type { Unused } from "../user-code/simulated-module.js";
import { idOf } from "./known.js";

/** A finding with its signature. */
export type Sighting = Signature & Readonly<{ id: string; plan: Plan; route: Route | undefined }>;

/** A kept finding whose script no longer applies. */
export type StaleFinding = Readonly<{ plan: Plan; route: Route | undefined }>;

/** What one thread is told. */
export interface HuntOrder {
  readonly texts: PinTexts;
  readonly options: SearchOptions;
  readonly budgetMs: number;
  readonly stale: readonly StaleFinding[];
}

/** What one thread has done so far. */
export interface HuntNews {
  readonly survey: Survey;
  readonly unused: Unused | null;
  readonly skipped: number;
  /** True if it has not finished its last run. */
  readonly isStuck?: boolean;
}

export function sightingOf({ plan: found, violation, route }: Pick<Finding, "plan" | "violation" | "route">): Sighting {
  if (found.inputs !== undefined) return sightingOfAttack(found, violation);
  // If somebody has killed the processes of a program, its crash must not repeat.
  if (harmOf(violation.checker) === "crash") renewPrograms();
  const plan = changeablePlan(found, violation);
  const signature = signatureOf(plan, violation, latestCrashIn);
  return { ...signature, id: idOf({ ...signature, checker: violation.checker }), plan, route };
}

/** Each size of a classic has its own findings, so that a known attack on three replicas hides none on four. */
function sightingOfAttack(plan: Plan, violation: Finding["violation"]): Sighting {
  const { checker } = violation;
  const { symptom: ending } = signatureOf(plan, violation, latestCrashIn);
  const signature = { symptom: `${ending} with ${plan.replicas} replicas and f = ${plan.faults}`, needs: [] };
  const id = idOf({ ...signature, checker }, checker === "broke" ? "crash" : checker);
  return { ...signature, violation, id, plan, route: undefined };
}

/** The search of one thread. */
export class Hunt {
  readonly #protocol: string | undefined;
  readonly #campaign: Campaign;
  readonly #unconfirmed = new UnconfirmedRuns();
  readonly #budgetMs: number;
  #hasFoundStall = false;

  constructor(pins: Pins, { options, stale, budgetMs }: HuntOrder) {
    const leads = stale.flatMap(({ route }) => route ?? []);
    const plans = stale.map(({ plan }) => plan);
    this.#protocol = pins.protocol;
    this.#budgetMs = budgetMs;
    const all = { ...options, leads, onUnconfirmed: this.#unconfirmed.add };
    this.#campaign = explaining("the search", () => new Campaign(pins, all, plans, () => performance.now()));
  }

  get news(): HuntNews {
    const { survey, repeats } = this.#campaign;
    return { survey, unused: unusedIn(this.#protocol), skipped: repeats.skipped };
  }

  takeUnconfirmed(): readonly UnconfirmedRun[] {
    return this.#unconfirmed.take();
  }

  work(ms: number, onSighting: (sighting: Sighting) => void): void {
    const untilMs = performance.now() + ms;
    const onFinding = (finding: Finding) => {
      this.#hasFoundStall ||= harmOf(finding.violation.checker) === "stall";
      onSighting(sightingOf(finding));
    };
    do explaining("the search", () => this.#campaign.step(onFinding));
    while (performance.now() < untilMs);
  }

  /** After the budget, this yields for as long as more `work` can bring the first stall to its verdict. */
  *overtime(): Generator<void> {
    const overtime = new Overtime(() => (this.#hasFoundStall ? [] : this.#campaign.stalling), this.#budgetMs);
    while (!overtime.isOver) yield;
    for (const plan of overtime.unfinished) this.#unconfirmed.add(plan, UNFINISHED_STALL);
  }
}
