import { unmetIn } from "@bft/basics/pass/judge";
import { distinct } from "@bft/core";
import { ONLY_SIMULATED_FAULTS } from "../application/faults.ts";
import type { ChainFinding } from "../application/finding.ts";
import { ENDINGS } from "../folder/saved.ts";
import type { LiveFinding } from "../live/finding.ts";
import type { FindingGroup, SubjectCoverage, SubjectReplay, TestContext, TestSubject } from "../pipeline/subject.ts";
import { clockBudget, stopwatch } from "../runner/clock.ts";
import type { ApplicationSubject } from "./application.ts";
import type { RealClusterSubject } from "./real-cluster.ts";

/** Real nodes make two blocks in a second, so the modules of a Cosmos chain are tested mostly in the simulation. */
const SIMULATED_SHARES = { usual: 0.2, invented: 0.6 };
/** However late the simulation ends, the real nodes keep this much of their time. */
const KEPT_SHARE = 0.75;

type Finding = ChainFinding | LiveFinding;
type Context = TestContext<Finding>;

const isOfChain = (finding: Finding): finding is ChainFinding => finding.format === "chain";

/** The store hands a subject's findings only to `shrink`, so each part can have the same context. */
const partOf = <Part extends Finding>(context: Context) => context as unknown as TestContext<Part>;

/**
 * An application for CometBFT, first in the simulation, and then on real nodes. Only the real nodes decide whether the
 * test was long enough. An application, a load or an invariant can need more of CometBFT than the simulation has, so
 * what gets in the way there is reported, and the real nodes get its time. It keeps the test from passing only if
 * the flags name a fault that real nodes lack, or if it must test the modules of a Cosmos chain.
 */
export class ApplicationAndNodesSubject implements TestSubject<Finding> {
  readonly name: string;
  readonly title: string;
  readonly options: object;
  readonly format = "scenario";
  readonly otherFormat = "chain";
  readonly hashVariesWithBuild = true;
  readonly savesEachImprovement = true;
  readonly #simulated: ApplicationSubject;
  readonly #real: RealClusterSubject;
  readonly #hasFaults: boolean;
  readonly #share: number;

  /** @param hasFaults whether the flags leave the simulation any. If not, it only replays, or counts messages */
  constructor(simulated: ApplicationSubject, real: RealClusterSubject, hasFaults: boolean) {
    this.name = real.name;
    this.title = real.title;
    this.options = { ...real.options, simulated: simulated.options };
    this.#simulated = simulated;
    this.#real = real;
    this.#hasFaults = hasFaults;
    this.#share = SIMULATED_SHARES[simulated.inventsLoad && hasFaults ? "invented" : "usual"];
  }

  async replay(file: string, text: string, context: Context): Promise<SubjectReplay<Finding> | null> {
    if (!file.toLowerCase().endsWith(ENDINGS.chain)) return this.#real.replay(file, text, partOf(context));
    const replay = await this.#simulated.replay(file, text, partOf(context));
    if (replay !== null || context.signal.aborted) return replay;
    throw new Error(this.#simulated.coverage().errors?.[0]);
  }

  async search(context: Context): Promise<void> {
    const { budget } = context;
    const usedMs = stopwatch("clock");
    const first = { ...context, budget: clockBudget(this.#share * budget.ms), jobs: 1, needsMore: () => false };
    if (this.#hasFaults || this.#simulated.inventsLoad) await this.#simulated.search(partOf(first));
    const leftMs = Math.max(budget.ms - usedMs(), KEPT_SHARE * (1 - this.#share) * budget.ms);
    if (!context.signal.aborted) await this.#real.search(partOf({ ...context, budget: { ...budget, ms: leftMs } }));
  }

  simpler(present: Finding, found: Finding): Finding {
    if (isOfChain(present)) return isOfChain(found) ? this.#simulated.simpler(present, found) : present;
    return isOfChain(found) ? present : this.#real.simpler(present, found);
  }

  async shrink(groups: readonly FindingGroup<Finding>[], context: Context): Promise<void> {
    const ofChains = groups.filter((group): group is FindingGroup<ChainFinding> => isOfChain(group.finding));
    const ofNodes = groups.filter((group): group is FindingGroup<LiveFinding> => !isOfChain(group.finding));
    await this.#simulated.shrink(ofChains, partOf({ ...context, budget: clockBudget(this.#share * context.budget.ms) }));
    await this.#real.shrink(ofNodes, partOf(context));
  }

  serialize(finding: Finding): string {
    return isOfChain(finding) ? this.#simulated.serialize(finding) : this.#real.serialize(finding);
  }

  saveLogs(finding: Finding, folder: string): void {
    if (isOfChain(finding)) this.#simulated.saveLogs(finding, folder);
    else this.#real.saveLogs(finding, folder);
  }

  describe(finding: Finding) {
    return isOfChain(finding) ? this.#simulated.describe(finding) : { counterexample: finding.details?.counterexample ?? [] };
  }

  coverage(): SubjectCoverage {
    const real = this.#real.coverage();
    const { tried, unexamined = 0, errors = [], observed, application } = this.#simulated.coverage();
    // The real nodes answer for the faults that the flags name, as far as they have them.
    const requested = ONLY_SIMULATED_FAULTS.filter((name) => application?.requested.includes(name));
    const [{ subject, counts }, ...modules] = observed;
    const fault = counts.fault.filter(({ name }) => requested.some((each) => each === name));
    const ofNodes = real.observed.flatMap((each) => ("any-fault" in each.counts ? each.counts["any-fault"] : []));
    const simulated = { subject, counts: { ...counts, fault, ...(!this.#hasFaults && { "any-fault": ofNodes }) } };
    const isNeeded = requested.length > 0 || this.#simulated.inventsLoad;
    const misses = application?.chains && errors.length === 0 ? unmetIn([simulated]).map(({ text }) => text) : [];
    const gaps = distinct(isNeeded ? [] : [...errors, ...misses]).map((why) => `a part of the simulation, because ${why}`);
    return {
      ...real,
      tried: { ...real.tried, ...tried },
      unexamined,
      notTested: [...gaps, ...this.#simulated.untestedLoad, ...(real.notTested ?? [])],
      errors: [...(real.errors ?? []), ...(isNeeded ? errors : [])],
      observed: isNeeded ? [...real.observed, simulated, ...modules] : real.observed,
      application: application && { ...application, requested },
    };
  }
}
