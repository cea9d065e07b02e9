import { atAsyncEnd } from "@bft/basics/at-end";
import { reasonOf } from "@bft/basics/cli-error";
import { counted } from "@bft/basics/format";
import type { Observed } from "@bft/basics/pass/requirements";
import { clamp, distinct, getOrCreate, range, truthy, without } from "@bft/core";
import { COSMOS } from "@bft/nodes";
import { type AppLie, type ChainOrigin, Testbed } from "@bft/nodes/simulation";
import { chainText, readChain, type SavedChain } from "../application/file.ts";
import { type ChainFinding, chainFinding, identify, kindsAmong, needsExperiments, withLuck } from "../application/finding.ts";
import { readState, saveState } from "../application/large-state.ts";
import { InventedLoad } from "../application/messages/invented.ts";
import { CosmosProgram } from "../application/messages/wallet.ts";
import { type ApplicationOptions, isInvented, liesFor } from "../application/options.ts";
import { CHAIN_RATES } from "../application/rates.ts";
import { whyNotRepeated } from "../application/repeated.ts";
import { chainReport } from "../application/report.ts";
import { type BrokenChain, type ChainRig, executeAgain, type HeldChain, replayChain } from "../application/run.ts";
import { searchChain, TimeShares } from "../application/search.ts";
import { shrinkChain } from "../application/shrink.ts";
import { Sightings } from "../application/sightings.ts";
import { OperationStock } from "../application/stock.ts";
import { symptomOfChain } from "../application/symptom.ts";
import { ChainTally } from "../application/tally.ts";
import { saveLogs } from "../live/logs.ts";
import { type LiveSize, nameOfSystem } from "../live/system.ts";
import { ASSUMED_LUCK, type LuckyRun, replayUntilSure } from "../pipeline/luck.ts";
import type { FindingGroup, SubjectCoverage, SubjectReplay, TestContext, TestSubject } from "../pipeline/subject.ts";
import { combinedMessages, moduleCounts } from "../report/message-coverage.ts";
import { usedText } from "../runner/budget-text.ts";
import { stopwatch } from "../runner/clock.ts";

/** A call that takes this long counts as one that never returns. */
const CALL_MS = 20_000;
/**
 * The time for shrinking, as a share of the budget. With a budget of work, it is a number of attempts. A Cosmos chain
 * starts slowly, and its finding begins with hundreds of messages, so each of those gets more.
 */
const SHRINKING = { share: 0.35, msMin: 20_000, msMax: 180_000, attempts: 200, cosmosMs: 120_000, cosmosMsMax: 600_000 };
/** After its shrinking, a finding is repeated for at most this long, unless the budget is one of work. */
const REPEATING_MS = 15_000;

const NOT_TESTED =
  "power failures, upgrades, engine-only restarts, the engine's own bugs, and state that neither a hash nor your invariant covers";

type Context = TestContext<ChainFinding>;

/**
 * An application for CometBFT, around which bft plays the engine (docs/design/nodes.md#simulated-cometbft). The search
 * draws one chain after the other, each on new processes of the application.
 */
export class ApplicationSubject implements TestSubject<ChainFinding> {
  readonly name: string;
  readonly title: string;
  readonly options: object;
  readonly format = "chain";
  readonly hashVariesWithBuild = true;
  readonly savesEachImprovement = true;
  readonly inventsLoad: boolean;
  readonly #options: ApplicationOptions;
  readonly #lies: readonly AppLie[];
  readonly #tally: ChainTally;
  readonly #errors: string[] = [];
  readonly #sightings = new Sightings();
  /** One for each job. */
  readonly #invented: InventedLoad[] = [];
  #genesisChanges: readonly string[] | undefined;
  #unexamined = 0;
  #endedByKnown = 0;

  constructor(options: ApplicationOptions) {
    const { setup, faults, allowsRepeats, line } = options;
    this.name = nameOfSystem(setup.system);
    this.title = this.name;
    this.options = { ...setup, system: { ...setup.system, node: undefined, app: undefined }, faults, allowsRepeats, line };
    this.inventsLoad = isInvented(setup);
    this.#options = options;
    this.#lies = liesFor(options);
    this.#tally = new ChainTally(options, this.#lies);
  }

  async replay(file: string, text: string, context: Context): Promise<SubjectReplay<ChainFinding> | null> {
    const saved = readChain(text);
    const lacking = this.#lackingFor(saved);
    if (lacking !== null)
      return { outcome: "stale", reason: `here: the finding is about ${lacking}, which this run has not checked` };
    if (this.#errors.length > 0) return null;
    const largeState = saved.largeState === undefined ? undefined : readState(context.folder, saved.largeState);
    const origin = { genesis: saved.genesis, keys: saved.keys, largeState };
    const luck = saved.luck ?? (saved.varies ? ASSUMED_LUCK.varyingChain : ASSUMED_LUCK.exactChain);
    return this.#withRig(saved.size, context, (rig) =>
      replayUntilSure(luck, context.replaysMs, (run, needed) => {
        context.onProgress(() => `replaying ${file}, run ${run} of ${needed}`);
        return playSaved(rig, saved, origin, run);
      }),
    );
  }

  /** A file names a user's lie, but only `--behaviour` lets bft run that code. */
  #lackingFor({ check, steps }: SavedChain): string | null {
    const names = steps.flatMap(({ proposal, extension }) => truthy([proposal?.name, extension?.name]));
    const [unknown] = without(names, ...this.#lies.map(({ name }) => name));
    if (unknown !== undefined) return `the lie ${JSON.stringify(unknown)} of --behaviour`;
    if (steps.some(({ signed }) => signed) && this.#options.setup.system.node !== COSMOS) return `messages for --node ${COSMOS}`;
    if (check === "repeated-transactions" && this.#options.allowsRepeats) return check;
    return check === "invariant" && this.#options.setup.invariant === undefined ? "an --invariant" : null;
  }

  async search(context: Context): Promise<void> {
    const { budget, timetable, findings, jobs } = context;
    const tally = this.#tally;
    const { counts } = tally;
    const isTimed = budget.unit !== "work";
    // The set-up doesn't count, so the clock starts with the first chain.
    let started: (() => number) | undefined;
    const clockMs = () => started?.() ?? 0;
    // Chains count too, because each of them might end before its first block.
    const usedMs = () => (isTimed ? clockMs() : (Math.max(counts.blocks, counts.chains) * CHAIN_RATES.work.msPerHeight) / jobs);
    const needsMore = () => context.needsMore({ unit: "blocks", count: counts.blocks });
    const isOver = () => this.#errors.length > 0 || (usedMs() >= budget.ms && !(usedMs() < timetable.endMs && needsMore()));
    context.onProgress(() => {
      const lies = tally.coverage.faults["app-lie"] ?? 0;
      const time = usedText(usedMs(), budget);
      return [time, findings.countsText(), `${counted(counts.blocks, "simulated block")}, ${counted(lies, "lie")}`].join(" · ");
    });
    const work = async (rig: ChainRig, job: number) => {
      started ??= stopwatch("clock");
      const invented = this.inventsLoad ? new InventedLoad() : undefined;
      if (invented) this.#invented.push(invented);
      this.#genesisChanges = rig.cosmos?.plan.changes;
      const shares = new TimeShares(isTimed);
      const stock = new OperationStock();
      // By whether it has followed the clock, the first chain that has held, and when it began.
      const early = new Map<boolean, Readonly<{ held: HeldChain; beganMs: number }>>();
      for (let count = 0; count === 0 || !isOver(); count++) {
        const beganMs = clockMs();
        const outcome = await searchChain({ rig, tally, shares, stock, invented, isOver }, context.seedFor(job, count));
        if (outcome.kind === "holds" && outcome.chain.hasAccepted && isTimed && this.#options.faults.includes("wipe"))
          getOrCreate(early, outcome.script.conditions.followsClock === true, () => ({ held: outcome, beganMs }));
        if (outcome.kind === "cut") tally.cuts.push(outcome.why);
        if (outcome.kind === "broken") await this.#examine(rig, outcome, shares, context);
      }
      for (const { held, beganMs } of this.#errors.length > 0 ? [] : early.values()) {
        const finding = await findingOfLater(rig, held, clockMs() - beganMs);
        if (finding !== null) findings.add(finding);
      }
    };
    if (this.#errors.length > 0) return;
    await Promise.all(range(jobs).map((job) => this.#withRig(this.#options.setup.size, context, (rig) => work(rig, job))));
    if (findings.searched.every(({ isKnown }) => isKnown)) this.#endedByKnown = this.#sightings.chains;
  }

  /**
   * Experiments take as long as several chains. So the more chains have ended alike, the fewer of them are examined.
   */
  async #examine(rig: ChainRig, run: BrokenChain, shares: TimeShares, { findings }: Context): Promise<void> {
    const symptom = symptomOfChain(run);
    const { count, isNew } = this.#sightings.add(symptom, run.script);
    const isDue = isNew || (shares.isTimed ? shares.allows("examining") : Number.isInteger(Math.log2(count)));
    const finding = isDue || !needsExperiments(run) ? await shares.spend("examining", () => identify(rig, run)) : null;
    if (finding === null) {
      this.#unexamined += 1;
      return;
    }
    findings.add(finding);
    this.#sightings.explain(symptom, run.script, finding.needs);
    for (const { knowledge } of this.#invented) knowledge?.blame(finding.needs);
  }

  simpler(present: ChainFinding, found: ChainFinding): ChainFinding {
    if (mustWait(found) !== mustWait(present)) return mustWait(found) ? present : found;
    return found.run.script.steps.length < present.run.script.steps.length ? found : present;
  }

  async shrink(groups: readonly FindingGroup<ChainFinding>[], context: Context): Promise<void> {
    const waiting = groups.filter(({ isKnown, finding }) => !isKnown && !mustWait(finding)).sort((a, b) => b.runs - a.runs);
    if (waiting.length === 0 || context.signal.aborted) return;
    const allMs = this.inventsLoad
      ? Math.min(waiting.length * SHRINKING.cosmosMs, SHRINKING.cosmosMsMax)
      : clamp(SHRINKING.share * context.budget.ms, SHRINKING.msMin, SHRINKING.msMax);
    await this.#withRig(this.#options.setup.size, context, async (rig) => {
      const usedMs = stopwatch("clock");
      for (const [index, { finding }] of waiting.entries()) {
        context.onProgress(() => `shrinking ${finding.id}`);
        const untilMs = usedMs() + (allMs - usedMs()) / (waiting.length - index);
        let attempts = 0;
        const hasTime = () => (context.budget.unit === "work" ? attempts++ < SHRINKING.attempts : usedMs() < untilMs);
        const shrunk = await shrinkChain(rig, finding, hasTime);
        context.findings.replace(shrunk);
        context.onProgress(() => `repeating ${finding.id}`);
        const repeatingMs = stopwatch("clock");
        const mayRepeat = () => context.budget.unit === "work" || repeatingMs() < REPEATING_MS;
        context.findings.replace(await withLuck(rig, shrunk, mayRepeat));
      }
    });
  }

  serialize(finding: ChainFinding): string {
    const { stakes } = this.#options.setup.size;
    return chainText(finding, stakes ?? finding.run.script.origin.keys.map(() => 1));
  }

  saveLogs({ id, run }: ChainFinding, folder: string): void {
    saveLogs(folder, id, run.logs);
    if (run.script.origin.largeState) saveState(folder, run.script.origin.largeState);
  }

  describe(finding: ChainFinding) {
    return { counterexample: chainReport(finding) };
  }

  /** The modules that the user has left out, and the examples that fail. */
  get untestedLoad(): readonly string[] {
    return distinct(this.#invented.flatMap(({ knowledge }) => knowledge?.notTested ?? []));
  }

  coverage(): SubjectCoverage & { readonly observed: readonly [Observed<"application">, ...Observed<"modules">[]] } {
    const { coverage, notTested, observed, cuts } = this.#tally;
    const known = truthy(this.#invented.map(({ knowledge }) => knowledge));
    const messages = known.length > 0 ? combinedMessages(known.map(({ counts }) => counts)) : undefined;
    const modules = { subject: "modules", counts: { module: moduleCounts(messages ?? {}) } } as const;
    const { blocks, chains } = coverage;
    const hidden = `the rest of ${this.#endedByKnown} of ${counted(chains, "chain")}, which have ended with a saved finding`;
    return {
      tried: { blocks: Math.max(blocks, Math.sign(chains - this.#errors.length)) },
      // More time can't help if each chain ends before its first block.
      effort:
        chains === 0 || (blocks === 0 && cuts.length === chains) || this.#errors.length > 0
          ? undefined
          : { unit: "blocks", count: blocks },
      unexamined: this.#unexamined,
      notTested: [...notTested, ...this.untestedLoad, ...(this.#endedByKnown > 0 ? [hidden] : []), NOT_TESTED],
      errors: this.#errors,
      observed: this.inventsLoad ? [observed, modules] : [observed],
      application: { ...coverage, messages, genesisChanges: this.#genesisChanges },
    };
  }

  /** Null if `work` has failed. That prevents a pass, unless a signal has caused it. */
  async #withRig<Result>(size: LiveSize, { signal }: Context, work: (rig: ChainRig) => Promise<Result>): Promise<Result | null> {
    const options = this.#options;
    let testbed: Testbed | null = null;
    await using _testbed = atAsyncEnd(() => testbed?.close());
    try {
      testbed = await Testbed.open({ ...options.setup.system, ...size, line: options.line, signal });
      testbed.withinMs = options.setup.withinMs ?? CALL_MS;
      const cosmos = options.setup.system.node === COSMOS ? new CosmosProgram(testbed) : undefined;
      return await work({ testbed, options, lies: this.#lies, cosmos, signal });
    } catch (error) {
      if (!signal.aborted) this.#errors.push(testbed?.withoutFolder(reasonOf(error)) ?? reasonOf(error));
      return null;
    }
  }
}

/** A deadline that has passed fails each time at the same block. Anything else needs luck, and no wait. */
async function findingOfLater(rig: ChainRig, held: HeldChain, afterMs: number): Promise<ChainFinding | null> {
  const first = await executeAgain(rig, held, afterMs);
  if (first.kind !== "broken") return null;
  const second = await executeAgain(rig, held, afterMs);
  const isSteady = second.kind === "broken" && second.breach.height === first.breach.height;
  const run = isSteady
    ? second
    : { ...first, script: { ...first.script, conditions: { ...first.script.conditions, againAfterMs: 0 } } };
  const needs = run.breach.check === "wrong-hash" ? ["non-determinism"] : [];
  return { ...chainFinding(run, { needs, firstHeights: held.script.steps.length }), varies: !isSteady };
}

/** Each run of such a finding takes as long as the test that has found it, so it is neither shrunk nor repeated. */
const mustWait = ({ run }: ChainFinding) => (run.script.conditions.againAfterMs ?? 0) > 0;

async function playSaved(rig: ChainRig, saved: SavedChain, origin: ChainOrigin, run: number): Promise<LuckyRun<ChainFinding>> {
  const { steps } = saved;
  // The first run has exactly the saved times. A bug that involves the wall clock needs the present ones.
  const startMs = run % 2 === 0 && saved.conditions.followsClock ? Date.now() : saved.conditions.startMs;
  const doubts: string[] = [];
  const outcome = await replayChain(rig, { origin, conditions: { ...saved.conditions, startMs }, steps }, doubts);
  if (outcome.kind === "cut") return { doubt: outcome.why };
  if (outcome.kind === "broken") return { finding: await findingOf(rig, outcome, saved) };
  if (saved.check === "invariant" && doubts.length > 0)
    return { doubt: `the finding is about the invariant (${doubts[0]}), which this run has not checked` };
  return { doubt: whyNotRepeated(saved, outcome) };
}

/** A wrong hash is examined again, because its report needs the experiments. */
function findingOf(
  rig: ChainRig,
  run: BrokenChain,
  { symptom, needs, varies, steps }: SavedChain,
): Promise<ChainFinding> | ChainFinding {
  const isSame = symptomOfChain(run) === symptom && run.breach.check !== "wrong-hash";
  return isSame
    ? chainFinding(run, { needs, varies, firstHeights: Math.min(steps.length, run.script.steps.length) })
    : identify(rig, run, symptomOfChain(run) === symptom ? kindsAmong(needs) : undefined);
}
