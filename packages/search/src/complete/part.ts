import { countWork, type Plan } from "@bft/sim";
import { CutShort } from "@bft/sim/work";
import type { Search } from "../driver/contract.ts";
import { type Finding, failing } from "../driver/finding.ts";
import type { Survey } from "../driver/survey.ts";
import { NO_PROGRESS, type Progress } from "../driver/survey.ts";
import type { explore } from "./search.ts";

/** A replica can restart after each step, and so after each vote. */
const RESTARTS = ["restarts", "restarts-after-promises"] as const;

/** The complete search as a part of the portfolio. */
export class CompleteSearch implements Search {
  readonly counts: Pick<Survey, "complete" | "whyNotComplete" | "used"> = {
    complete: NO_PROGRESS,
    whyNotComplete: null,
    used: [],
  };
  isOver = false;
  stalling: Plan | null = null;
  /** What it is doing at the moment. */
  latest: Readonly<Progress> = NO_PROGRESS;
  readonly #steps: ReturnType<typeof explore>;
  readonly #isRequired: boolean;

  /** @param obstacle counts from the start, because a short budget ends before the first turn of this search */
  constructor(
    begin: (onStalling: (plan: Plan) => void) => ReturnType<typeof explore>,
    isRequired: boolean,
    obstacle: string | null,
  ) {
    this.counts.whyNotComplete = obstacle;
    this.#steps = begin((plan) => {
      this.stalling = plan;
    });
    this.#isRequired = isRequired;
  }

  /** @throws RangeError if it is required, and the protocol allows no complete search */
  next(): Finding | null {
    const found = this.#step();
    const { counts } = this;
    const { hiddenState, brokenAssumption } = this.latest;
    if (brokenAssumption !== undefined) counts.whyNotComplete = brokenAssumption;
    if (hiddenState !== undefined) counts.whyNotComplete = `the file keeps state outside of remember(), in ${hiddenState}`;
    if (counts.whyNotComplete !== null) counts.complete = { ...counts.complete, views: 0 };
    return found;
  }

  #step(): Finding | null {
    countWork("pause of the complete search");
    this.stalling = null;
    const { counts } = this;
    try {
      const { done, value } = this.#steps.next();
      if (done === true) {
        this.isOver = true;
        counts.complete = { ...this.latest };
        return value && failing(value);
      }
      this.latest = value;
      if (value.views > 0) counts.used = value.liars[0]?.length === 0 ? RESTARTS : [...RESTARTS, "liars"];
      counts.complete =
        value.views > counts.complete.views ? { ...value } : { ...counts.complete, unconfirmed: value.unconfirmed };
    } catch (error) {
      // A generator can't go on after an error. What it has completed so far still counts.
      if (error instanceof CutShort) this.isOver = true;
      if (!(error instanceof RangeError)) throw error;
      if (this.#isRequired)
        throw new RangeError(`${error.message}; omit --views and --timeouts to search by samples`, { cause: error });
      this.isOver = true;
      counts.whyNotComplete = error.message;
    }
    return null;
  }
}
