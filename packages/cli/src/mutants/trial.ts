import { setImmediate } from "node:timers/promises";
import type { Bundle } from "@bft/modules";
import { Campaign, merged, type SearchOptions } from "@bft/search";
import { keptTranscript, type Pins, type Plan, simulate, writeTranscript } from "@bft/sim";
import { type PinTexts, pinsOf } from "../sim/subject.js";
import { sightingOf } from "../test/hunt.js";
import { triedIn } from "../test/run.js";
import { allowBundle, allowService } from "../user-code/custom-code.js";
import { faultlessPlans } from "./faultless.js";
import { endingOf, type Failure, mightBeKnown, sameFailureOf } from "./judge.js";
import { PROBE } from "./mutant.js";
import type { Fate } from "./report.js";
import { SEARCH_MS_MIN } from "./schedule.js";

/** A module that is ready to run under this name. */
export type Built = Readonly<{ name: string; bundle: Bundle }>;

/** What the process of one search is told. */
export interface TrialOrder {
  readonly original: Built;
  /** Null for the search of the unchanged file. */
  readonly copy: Built | null;
  readonly texts: PinTexts;
  readonly options: SearchOptions;
  readonly known: ReadonlySet<string>;
  /** The runs of the user's kept findings. */
  readonly kept: readonly Plan[];
  /** False if an earlier search has had the kept runs, and those without faults. */
  readonly isFirst: boolean;
  /** From the start of the process. */
  readonly ms: number;
}

/** A finding of the unchanged file that is not known. */
export type Flaw = Readonly<{ id: string; what: string; transcript: string }>;

/** What that process says. Each fate replaces the one before. */
export type TrialNews = Readonly<{ kind: "fate"; fate: Fate } | { kind: "flaw"; flaw: Flaw } | { kind: "finished" }>;

const NEWS_EVERY_MS = 250;

/** One search of one copy, until its first finding that counts. */
export class Trial {
  readonly #order: TrialOrder;
  readonly #tell: (news: TrialNews) => void;
  #campaign: Campaign | null = null;
  #ending: Omit<Fate, "searched"> | null = null;
  #hasFlaw = false;
  #isReached = false;
  #excused = 0;

  constructor(order: TrialOrder, tell: (news: TrialNews) => void) {
    this.#order = order;
    this.#tell = tell;
    Reflect.set(globalThis, PROBE, (value: unknown) => {
      this.#isReached = true;
      return value;
    });
  }

  get fate(): Fate {
    const survey = this.#campaign?.survey ?? merged([]);
    const { views, runs, unconfirmed } = triedIn([{ survey, unused: null, skipped: 0 }]);
    const { user, system } = process.cpuUsage();
    const searched = {
      views,
      runs,
      unconfirmed,
      excused: this.#excused,
      unfinished: 0,
      processorMs: Math.round((user + system) / 1_000),
    };
    const survival = this.#isReached ? "survived" : "never-ran";
    return { state: views + runs === 0 ? "untested" : survival, by: null, reason: null, searched, ...this.#ending };
  }

  get #isOver(): boolean {
    return this.#ending !== null || this.#hasFlaw;
  }

  /** @throws RangeError if the copy can't be loaded */
  async run(): Promise<void> {
    const { original, copy, texts, kept, isFirst } = this.#order;
    const { name: protocol, bundle } = copy ?? original;
    allowBundle(protocol, bundle);
    allowBundle(original.name, original.bundle);
    const pins = { ...(await pinsOf(texts)), protocol };
    for (const plan of isFirst ? faultlessPlans(pins) : []) this.#simulate(plan, false);
    for (const plan of isFirst ? kept : []) {
      await allowService(plan.service);
      this.#simulate({ ...plan, protocol }, true);
    }
    if (!this.#isOver) await this.#search(pins);
  }

  #simulate(plan: Plan, hasFaults: boolean): void {
    const violation = this.#isOver ? null : simulate(plan).violation;
    if (violation !== null) this.#judge({ plan, violation }, hasFaults);
  }

  async #search(pins: Pins): Promise<void> {
    const campaign = new Campaign(pins, { ...this.#order.options, leads: [] }, [], () => performance.now());
    this.#campaign = campaign;
    const endMs = Math.max(this.#order.ms, performance.now() + SEARCH_MS_MIN);
    let toldMs = 0;
    do {
      campaign.step((finding) => this.#judge(finding, true));
      if (performance.now() - toldMs < NEWS_EVERY_MS) continue;
      toldMs = performance.now();
      this.#tell({ kind: "fate", fate: this.fate });
      // Lets the process end if the command has been killed.
      await setImmediate();
    } while (!this.#isOver && (performance.now() < endMs || this.fate.state === "untested"));
  }

  #judge(failure: Failure, hasFaults: boolean): void {
    if (this.#isOver) return;
    const { original, copy, known } = this.#order;
    const shared = copy === null ? failure : sameFailureOf(original.name, failure);
    // If only the copy fails without a fault, that is its own doing, whatever it looks like.
    const isKnown = (hasFaults || shared !== null) && mightBeKnown(shared ?? failure, known);
    if (isKnown) this.#excused += 1;
    else if (shared === null) this.#ending = endingOf(failure.violation, hasFaults);
    else {
      this.#hasFlaw = true;
      this.#tell({ kind: "flaw", flaw: flawOf(shared) });
    }
  }
}

function flawOf(failure: Failure): Flaw {
  const { id, plan, violation } = sightingOf(failure);
  const { what } = violation;
  return { id, what, transcript: writeTranscript({ ...keptTranscript(what, plan, violation), trace: null }) };
}
