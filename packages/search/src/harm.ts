import { Checks, harmOf, isLead, type Violation } from "@bft/observe";
import { factsOf, invariantsOf, type Pins, type Plan, unlessCut } from "@bft/sim";
import { unlessBroken } from "./driver/errors.ts";
import { judged } from "./driver/referee.ts";
import { merged, type Survey } from "./driver/survey.ts";
import { type Found, Portfolio, type SearchOptions } from "./portfolio.ts";

/** A finding that ends in harm, or at a limit. Its plan leaves out the checkers of the inner rules that it breaks. */
export type Harmful = Found & {
  /** The first inner rule that the run breaks on its way. */
  readonly lead: Violation | null;
};

/** After a lead, the first search goes on alone for this share of the time that it has taken, and a second more. */
const ALONE = { share: 0.5, ms: 1_000 };

/**
 * The search of `bft sim explore`: a broken inner rule is only a lead, so the search goes on until users are harmed.
 * It is then close to the harm, because it prefers the situations around the lead. But if nearly every run breaks that
 * rule, none gets past it. So a second search without the checkers of inner rules soon gets half of the time.
 */
export class HarmSearch {
  /** The search that has begun. */
  readonly first: Portfolio;
  /** The first finding that is only a lead. */
  lead: Found | null = null;
  readonly #pins: Pins;
  readonly #options: SearchOptions;
  readonly #now: () => number;
  readonly #beganMs: number;
  #second: Portfolio | null = null;
  /** The second search has its turn while this is negative. */
  #creditMs = 0;

  /** @param now a clock in milliseconds. @throws RangeError if the options are invalid */
  constructor(pins: Pins, options: SearchOptions, now: () => number) {
    this.first = new Portfolio(pins, options, now);
    this.#pins = pins;
    this.#options = options;
    this.#now = now;
    this.#beganMs = now();
  }

  /** What both searches have tried. */
  get survey(): Survey {
    return merged([this.first.survey, this.#second?.survey ?? {}]);
  }

  get stalling(): readonly Plan[] {
    return [...this.first.stalling, ...(this.#second?.stalling ?? [])];
  }

  get isJudging(): boolean {
    return this.first.isJudging || this.#second?.isJudging === true;
  }

  /** True if more time would change nothing. */
  get isOver(): boolean {
    return (this.#second ?? this.first).isOver;
  }

  /** Works for a moment, as `Portfolio` does. `onLead` gets each finding without harm. */
  step(onLead?: (lead: Found) => void, onlyStalling = false): Harmful | null {
    const beganMs = this.#now();
    // The complete search ends with its first finding. If only its bound matters, the second search takes over.
    const isTurnOfSecond = this.lead !== null && (this.#creditMs < 0 || this.#options.aloneMs !== undefined);
    const isSecondReady = onlyStalling ? this.first.stalling.length === 0 : isTurnOfSecond;
    const isSecond = this.isJudging ? !this.first.isJudging : isSecondReady;
    const found = (isSecond ? this.#secondAfter(this.lead as Found) : this.first).step(onlyStalling);
    const harmful = found && this.#harmIn(found);
    this.#creditMs += (isSecond ? 1 : -1) * (this.#now() - beganMs);
    if (found !== null && harmful === null && this.lead === null) {
      this.lead = found;
      this.#creditMs = ALONE.share * (this.#now() - this.#beganMs) + ALONE.ms;
    }
    if (found !== null && harmful === null) onLead?.(found);
    return harmful;
  }

  #secondAfter({ plan }: Found): Portfolio {
    if (this.#second !== null) return this.#second;
    const invariants = invariantsOf({ protocol: plan.protocol }).map(({ checker }) => checker);
    const without = [...(this.#pins.without ?? []), ...new Checks(factsOf(plan)).names.filter(isLead), ...invariants];
    const { seed, bound, aloneMs } = this.#options;
    const options = { ...this.#options, seed: seed + 1, bound: aloneMs === undefined ? null : bound };
    this.#second = new Portfolio({ ...this.#pins, without }, options, this.#now);
    return this.#second;
  }

  /** If the further runs are cut short or fail, the finding counts as it is. */
  #harmIn(found: Found): Harmful | null {
    const asItIs = isLead(found.violation.checker) ? null : { ...found, lead: null };
    const result = unlessCut(() => unlessBroken("examining a finding", this.#options.onError, () => this.#judged(found)));
    return result === null ? asItIs : result.value;
  }

  /** Runs the plan past the inner rules that it breaks. Null if nothing else follows. */
  #judged(found: Found): Harmful | null {
    const isFinal = !isLead(found.violation.checker);
    if (isFinal && this.#second === null && !isDetail(found.violation.checker)) return { ...found, lead: null };
    const whole = leavingOut(found.plan, this.#pins.without ?? []);
    const first = { plan: whole, violation: judged(whole).violation };
    const { plan, violation } = past(first, isLead);
    // The searches take care that a stall lasts. The time limit of another finding can be too short to show that.
    if (violation === null || (violation.checker === "liveness" && !isFinal)) return null;
    const lead = first.violation !== null && isLead(first.violation.checker) ? first.violation : null;
    // A replica's reply often shows a fork a moment before its execution does. The fork says more.
    const further = past({ plan, violation }, (checker) => isLead(checker) || isDetail(checker));
    const isFork = further.violation?.checker === "agreement";
    return { ...found, plan: isFork ? further.plan : plan, violation: (isFork && further.violation) || violation, lead };
  }
}

type Run = Readonly<{ plan: Plan; violation: Violation | null }>;

/** Leaves out one checker after the other, for as long as the run ends at one that `isPassed`. */
function past({ plan, violation }: Run, isPassed: (checker: string) => boolean): Run {
  if (violation === null || !isPassed(violation.checker)) return { plan, violation };
  const next = leavingOut(plan, [...(plan.without ?? []), violation.checker]);
  return past({ plan: next, violation: judged(next).violation }, isPassed);
}

/** Whether the checker judges single requests and replies, and not the clients' whole history. */
function isDetail(checker: string): boolean {
  return harmOf(checker) === "wrong-answer" && checker !== "linearizability";
}

function leavingOut({ without: _, ...plan }: Plan, without: readonly string[]): Plan {
  return without.length === 0 ? plan : { ...plan, without };
}
