import { reasonOf } from "@bft/basics/cli-error";
import { counted, timeSpan } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { missesFor } from "@bft/basics/pass/judge";
import { drawPlan } from "@bft/cluster/loop/draw";
import { LieDeck } from "@bft/cluster/loop/lie-deck";
import { drawLongPlan, livesOn, withLieFirst } from "@bft/cluster/loop/lifetime";
import { RATES } from "@bft/cluster/loop/rates";
import { sizeOf } from "@bft/cluster/loop/shrink";
import type { Plan, Step } from "@bft/cluster/loop/steps";
import { clamp, range, truthy } from "@bft/core";
import { sha256 } from "@bft/lies";
import { isAboutToStop } from "../base/signals.ts";
import { choicesFor, type LiveOptions } from "../live/choices.ts";
import { type Examiner, examine } from "../live/examine.ts";
import { type LiveFinding, liveFinding, scenarioOf } from "../live/finding.ts";
import { type FormerCrash, formerCrashIn, isSameCrash } from "../live/former-ids.ts";
import { saveLogs, withoutFolder } from "../live/logs.ts";
import { type ClusterLauncher, type FailedRun, type LiveRun, runOnce, type UnjudgedRun } from "../live/one-run.ts";
import { readScenario, scenarioText } from "../live/scenario-file.ts";
import { type LiveSize, nameOfSystem, notTestedIn, scenarioFlagsOf } from "../live/system.ts";
import { FaultTally } from "../live/tally.ts";
import { type LuckyRun, replayUntilSure } from "../pipeline/luck.ts";
import type { FindingGroup, SubjectCoverage, SubjectReplay, TestContext, TestSubject } from "../pipeline/subject.ts";
import { anyFaultIn, requestedCounts } from "../report/live-coverage.ts";
import { stopwatch } from "../runner/clock.ts";

/** The time for shrinking and repeating, as a share of the budget. Each attempt needs a new cluster. */
const EXAMINING = { share: 0.5, msMin: 60_000, msMax: 600_000 };

type Context = TestContext<LiveFinding>;

/**
 * Real processes: unchanged nodes, or bft's own replicas. Each run starts a new cluster, and causes random faults under
 * load (docs/design/nodes.md#random-faults). Timing varies, so a saved scenario must run clean several times
 * (pipeline/luck.ts).
 *
 * A cluster can fail to start at any time, for example because the disk is full. Such an error
 * ends the replays and the search, and prevents a pass, but the findings so far are still reported.
 */
export class RealClusterSubject implements TestSubject<LiveFinding> {
  readonly name: string;
  readonly title: string;
  readonly options: object;
  readonly format = "scenario";
  readonly hashVariesWithBuild = true;
  readonly savesEachImprovement = true;
  readonly #live: LiveOptions;
  readonly #launch: ClusterLauncher;
  readonly #tally = new FaultTally();
  readonly #deck: LieDeck;
  /** Whether the search could draw lies to the application. */
  #hasAppLies = false;
  readonly #formerCrashes: FormerCrash[] = [];
  readonly #errors: string[] = [];
  /** It prevents a pass, but the search goes on. */
  #downReason: string | null = null;
  /** Episodes without a verdict, of the search and of replays. */
  #unjudged = 0;
  #unjudgedReplays = 0;

  constructor(live: LiveOptions, launch: ClusterLauncher) {
    const { setup, faults, requested } = live;
    this.name = nameOfSystem(setup.system);
    this.title = this.name;
    const choices = "node" in setup.system && { ...setup.system, node: undefined, app: undefined };
    this.options = { ...setup, system: undefined, ...choices, faults, requested };
    this.#live = live;
    this.#launch = launch;
    this.#deck = new LieDeck(setup.lie);
  }

  async replay(file: string, text: string, context: Context): Promise<SubjectReplay<LiveFinding> | null> {
    if (this.#errors.length > 0) return null;
    const scenario = readScenario(text, this.#live.setup);
    this.#formerCrashes.push(...truthy([formerCrashIn(context.folder, file, { ...scenario, text })]));
    const play = (run: number, needed: number) => {
      context.onProgress(() => `replaying ${file}, run ${run} of ${needed}`);
      return this.#playSaved(file, scenario.size, scenario.steps, run, context);
    };
    return this.#guarded(context, () => replayUntilSure(scenario.luck, context.replaysMs, play));
  }

  async #playSaved(
    file: string,
    size: LiveSize,
    steps: readonly Step[],
    attempt: number,
    context: Context,
  ): Promise<LuckyRun<LiveFinding>> {
    let refusal: string | undefined;
    const run = await runOnce({ ...this.#live.setup, size }, this.#launch, context.signal, async (rig) => {
      await rig.player.play(steps);
      this.#tally.noteUntested(rig);
      [refusal] = [...rig.player.refusals.values()].map((why) => withoutFolder(why, rig.cluster.dir));
      const { hit, missed } = rig.player.moments;
      if (hit === 0 && missed > 0) refusal ??= "the moment of its kill has not come; search again";
    });
    if (run.kind === "violated")
      return { finding: this.#withFormerIds(liveFinding(run, { repeated: attempt, shownAgain: 1 }), file) };
    if (run.kind === "holds") return { doubt: refusal ?? null };
    this.#addUnjudged(run, context);
    return { doubt: run.what };
  }

  async search(context: Context): Promise<void> {
    if (this.#errors.length > 0) return;
    const { budget, jobs, shardIndex, findings, timetable } = context;
    this.#unjudgedReplays = this.#unjudged;
    const usedMs = stopwatch("clock");
    const needsMore = () => context.needsMore({ unit: "episodes", count: this.#tally.counts.episodes });
    const hasTime = () => usedMs() < budget.ms || (usedMs() < timetable.endMs && needsMore());
    const isOver = () => !hasTime() || this.#errors.length > 0;
    context.onProgress(() => {
      const { episodes, requests } = this.#tally.counts;
      const time = `${timeSpan(usedMs())} of ${timeSpan(usedMs() < budget.ms ? budget.ms : timetable.endMs)}`;
      const done = `${counted(episodes, "episode")}, ${counted(requests, "request")}`;
      return truthy([time, findings.countsText(), done, isOver() && "finishing the last episode"]).join(" · ");
    });
    const isLate = () => usedMs() >= RATES.lieIsDue * budget.ms;
    const work = async (job: number) => {
      // On a busy machine, a small budget can be over before the first run has begun.
      for (let count = 0; count === 0 || !isOver(); count++) {
        const spent = count === 0 ? 0 : usedMs() / budget.ms;
        const draw = livesOn({ job, shard: shardIndex, spent }) ? drawLongPlan : drawPlan;
        await this.#searchOnce(context.seedFor(job, count), draw, { isOver, isLate }, context);
      }
    };
    await Promise.all(range(jobs).map((job) => this.#guarded(context, () => work(job))));
  }

  async #searchOnce(
    seed: number,
    draw: typeof drawLongPlan,
    time: Record<"isOver" | "isLate", () => boolean>,
    context: Context,
  ): Promise<void> {
    const tally = this.#tally;
    const run = await runOnce(this.#live.setup, this.#launch, context.signal, (rig) => {
      const choices = choicesFor(rig.cluster, this.#live, tally.reasons);
      this.#hasAppLies = choices.faults.includes("app-lie");
      const plan = draw(seed, choices, tally.notTried);
      const isLieDue = () => choices.faults.includes("lie") && time.isLate() && !tally.counts.faults["lie"];
      return tally.during(rig, async () => {
        const { player } = rig;
        await player.playPlan(plan, () => time.isOver() || isLieDue(), this.#deck);
        if (time.isOver() || !time.isLate() || player.ruling.kind !== "holds") return;
        const rest = plan.episodes.slice(player.plan.episodes.length);
        // Another job might have told the lie meanwhile.
        const next = isLieDue() ? withLieFirst(seed, choices, rest) : { ...plan, episodes: rest };
        if (next.episodes.length > 0) await player.playPlan(next, time.isOver, this.#deck);
      });
    });
    if (run.kind === "violated") this.#add(run, context);
    if (tally.counts.requests === 0) {
      const advice = `give bft requests that your application accepts, with --load (${manualPage("node-clusters")})`;
      throw new Error(run.kind === "unknown" ? `${run.what}; ${advice}` : "no request got through");
    }
    if (run.kind === "unknown") this.#addUnjudged(run, context);
  }

  /** Once a scenario was repeated, the counts belong to it, and so it stays. */
  simpler(present: LiveFinding, found: LiveFinding): LiveFinding {
    const isSimpler = present.examination.repeated === 0 && sizeOf(found.run.plan) < sizeOf(present.run.plan);
    return isSimpler ? liveFinding(found.run, present.examination) : present;
  }

  /** This takes minutes, so known findings are left out. The others share the time, the most frequent one first. */
  async shrink(groups: readonly FindingGroup<LiveFinding>[], context: Context): Promise<void> {
    const waiting = groups.filter(({ isKnown }) => !isKnown).sort((a, b) => b.runs - a.runs);
    const allMs = clamp(EXAMINING.share * context.budget.ms, EXAMINING.msMin, EXAMINING.msMax);
    const usedMs = stopwatch("clock");
    const examiner: Examiner = {
      play: (plan, doing, limit) => this.#play(plan, doing, limit, context),
      onChange: (finding) => context.findings.replace(finding),
      onOther: (run) => this.#add(run, context),
    };
    await this.#guarded(context, async () => {
      for (const [index, group] of waiting.entries()) {
        const shareMs = (allMs - usedMs()) / (waiting.length - index);
        await examine(group.finding, shareMs, examiner);
      }
    });
  }

  async #play(plan: Plan, doing: string, limit: AbortSignal | null, context: Context): Promise<LiveRun | null> {
    context.onProgress(() => doing);
    const signal = AbortSignal.any(truthy([context.signal, limit]));
    try {
      return await runOnce(this.#live.setup, this.#launch, signal, ({ player }) => player.playPlan(plan));
    } catch (error) {
      if (limit?.aborted) return null;
      throw error;
    }
  }

  serialize(finding: LiveFinding): string {
    return scenarioOf(finding, this.#live.setup);
  }

  saveLogs({ run }: LiveFinding, folder: string): void {
    saveLogs(folder, run.id, run.logs, run.data);
  }

  coverage(): SubjectCoverage {
    const { setup, faults } = this.#live;
    const isImplied = { "app-lie": setup.lie !== undefined, upgrade: Object.keys(setup.upgrade).length > 0 };
    const requested = faults.filter(
      (name) => this.#live.requested.includes(name) || (isImplied as Record<string, boolean>)[name],
    );
    const { counts, clusters, notTried, notTested, reasons, spared } = this.#tally;
    const caused = { faults: counts.faults, whyNot: { ...Object.fromEntries(reasons), ...this.#deck.reasons } };
    const { episodes, requests } = counts;
    const seen = {
      verdicts: missesFor([this.#downReason]),
      relays: missesFor(["node" in setup.system && this.#tally.bypass]),
      episodes: [{ seen: episodes, of: episodes + this.#unjudged - this.#unjudgedReplays }],
      "any-fault": [anyFaultIn(caused, faults)],
      fault: requestedCounts(requested, caused),
      service: [{ seen: requests, why: "no request got through" }],
      // An episode has a verdict only if the invariant has one.
      invariant: setup.invariant === undefined ? [] : [{ seen: episodes }],
    };
    return {
      tried: { clusters },
      effort: counts.episodes === 0 ? undefined : { unit: "episodes", count: counts.episodes },
      unconfirmed: this.#unjudged,
      notTried,
      notTested: [...notTested, ...notTestedIn(setup.system)],
      errors: this.#errors,
      observed: [{ subject: "processes", counts: seen }],
      live: {
        ...counts,
        whyNot: caused.whyNot,
        ...(this.#hasAppLies && { lies: this.#deck.counts }),
        ...(requested.length > 0 && { requested }),
        ...(spared.length > 0 && { spared }),
        scenarioFlags: scenarioFlagsOf(setup),
      },
    };
  }

  /** Null if `work` has failed. That is no error after a signal, which also ends the clusters. */
  async #guarded<T>({ signal }: Context, work: () => Promise<T>): Promise<T | null> {
    try {
      return await work();
    } catch (error) {
      if (!(await isAboutToStop(() => signal.aborted))) this.#errors.push(reasonOf(error));
      return null;
    }
  }

  #add(run: FailedRun, context: Context): void {
    context.findings.add(this.#withFormerIds(liveFinding(run), null));
  }

  /** @param replayed the file that the run has played, if any */
  #withFormerIds(finding: LiveFinding, replayed: string | null): LiveFinding {
    const same = this.#formerCrashes.filter((former) => isSameCrash(former, finding.run, replayed));
    return { ...finding, formerIds: same.map(({ id }) => id) };
  }

  #addUnjudged({ what, steps, logs, stayedDown }: UnjudgedRun, { folder, findings }: Context): void {
    const transcript = scenarioText(this.#live.setup, "unconfirmed", what, steps);
    const name = `unconfirmed-${sha256(transcript).slice(0, 8)}`;
    this.#unjudged += 1;
    const isSaved = findings.addUnconfirmed({ file: `${name}.yaml`, suspicion: what, unjudged: "run", transcript });
    if (isSaved) saveLogs(folder, name, logs);
    if (stayedDown !== undefined) this.#downReason ??= `replica ${stayedDown} stayed down after the faults ended (${what})`;
  }
}
