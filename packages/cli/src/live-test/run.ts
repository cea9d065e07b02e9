import { reasonOf, whyUnreadable } from "@bft/cluster/base/errors";
import { counted, timeSpan } from "@bft/cluster/base/text";
import { whyNever } from "@bft/cluster/loop/choices";
import { type Choices, drawPlan } from "@bft/cluster/loop/draw";
import { drawLongPlan, livesOn } from "@bft/cluster/loop/lifetime";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { clamp, range, truthy } from "@bft/core";
import { sha256 } from "@bft/lies";
import { seedFor } from "@bft/search";
import { cpuTimeMs } from "@bft/testing/base/cpu-time";
import { isAboutToStop } from "@bft/testing/base/signals";
import { codeOf } from "@bft/testing/folder/code-hash";
import type { UnconfirmedFile } from "@bft/testing/folder/files";
import { prepareFolder, saveUnconfirmed, whyGitIgnores } from "@bft/testing/folder/files";
import { whyKnown } from "@bft/testing/folder/known";
import { readSaved, savedFilesIn } from "@bft/testing/folder/saved";
import { formerCrashIn } from "@bft/testing/live/former-ids";
import { saveLogs } from "@bft/testing/live/logs";
import { whyUnwanted } from "@bft/testing/live/on-request";
import type { ClusterLauncher } from "@bft/testing/live/one-run";
import { runOnce, type UnjudgedRun } from "@bft/testing/live/one-run";
import { readScenario, scenarioText } from "@bft/testing/live/scenario-file";
import { type ClusterSetup, liesOf, nameOfSystem, notTestedIn, scenarioFlagsOf } from "@bft/testing/live/system";
import { FaultTally, whyNoTest } from "@bft/testing/live/tally";
import { drawSeed } from "@bft/testing/report/matching";
import type { Replay, Report } from "@bft/testing/report/stored";
import { stopwatch } from "@bft/testing/runner/clock";
import { UNCONFIRMED_MAX } from "@bft/testing/runner/loop";
import type { Context } from "../command-line/command.js";
import { running } from "../running/running.js";
import { startTemporary } from "../running/temporary-cluster.js";
import { ProgressLine } from "../sim/lines.js";
import type { TestOrder } from "../test/run.js";
import { type Attempt, LiveFindings } from "./findings.js";

/** What the user asks of a test on real processes. */
export interface LiveOrder extends Omit<TestOrder, "protocol" | "texts" | "faults" | "budget"> {
  readonly budgetMs: number;
  readonly subject: ClusterSetup;
  readonly faults: readonly FaultName[];
  /** The faults that the flags name. Some come only then. */
  readonly requested: readonly FaultName[];
}

/** Shrinking and repeating come on top of the budget. Each attempt needs a new cluster. */
const EXAMINING = { share: 0.5, msMin: 60_000, msMax: 600_000 };
const REPLAYS_MAX = 3;
const TICK_MS = 250;

const launch: ClusterLauncher = async (...args) => {
  const { cluster, close } = await startTemporary(...args);
  return { cluster: running(cluster), close };
};

/** One `bft test` on real processes: it replays the kept findings, searches, and examines what is new. */
export class LiveTest {
  readonly #order: LiveOrder;
  readonly #context: Context;
  readonly #test: Report["test"];
  readonly #seed: number;
  readonly #findings: LiveFindings;
  readonly #coverage = new FaultTally();
  readonly #replays: Replay[] = [];
  readonly #unjudged: UnconfirmedFile[] = [];
  readonly #obstacles: string[] = [];
  readonly #stopping = new AbortController();
  readonly #elapsedMs = stopwatch("clock");
  /** It prevents a pass, but the search goes on. */
  #downReason: string | null = null;
  #doing = () => "starting";

  /** @param onFinding gets a report with the findings so far, because the process can be killed at any time */
  constructor(order: LiveOrder, context: Context, onFinding?: (report: Report) => void) {
    const { subject, faults, requested, budgetMs, seed, folder } = order;
    const protocol = nameOfSystem(subject.system);
    const options = JSON.stringify({ ...subject, system: undefined, faults, requested });
    this.#order = order;
    this.#context = context;
    this.#test = { protocol, title: protocol, budgetMs, code: codeOf(protocol), release: context.version, options, seed };
    this.#seed = seed ?? drawSeed();
    this.#findings = new LiveFindings(folder, subject, () => onFinding?.(this.#report(true)));
  }

  async run(): Promise<Report> {
    const { folder, budgetMs } = this.#order;
    void this.#context.signals().first.then(() => this.#stopping.abort());
    prepareFolder(folder);
    this.#context.output.warn(whyGitIgnores(folder));
    using _ = this.#ticking();
    await this.#guarded(async () => {
      for (const file of savedFilesIn(folder).scenarios) this.#replays.push({ file, ...(await this.#replay(file)) });
    });
    if (budgetMs > 0 && this.#obstacles.length === 0) await this.#search();
    const isInterrupted = this.#stopping.signal.aborted;
    await this.#guarded(() => this.#examine());
    return this.#report(isInterrupted);
  }

  #ticking(): Disposable {
    const line = new ProgressLine(true);
    const timer = setInterval(() => line.update(this.#doing), TICK_MS);
    return {
      [Symbol.dispose]() {
        clearInterval(timer);
        line.clear();
      },
    };
  }

  /** An error must not lose the findings so far. */
  async #guarded(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(await isAboutToStop(() => this.#stopping.signal.aborted))) this.#obstacles.push(reasonOf(error));
    }
  }

  async #replay(file: string): Promise<Omit<Replay, "file">> {
    const { folder, subject } = this.#order;
    const kept = keptScenario(folder, file, subject);
    if (typeof kept === "string") return { outcome: "unreadable", reason: kept };
    this.#findings.formerCrashes.push(...truthy([formerCrashIn(folder, file, kept)]));
    const doubts: string[] = [];
    for (const attempt of range(REPLAYS_MAX, 1)) {
      this.#doing = () => `replaying ${file}, run ${attempt} of at most ${REPLAYS_MAX}`;
      let refusal: string | undefined;
      const run = await runOnce({ ...subject, size: kept.size }, launch, this.#stopping.signal, async ({ player }) => {
        await player.play(kept.steps);
        [refusal] = player.refusals.values();
      });
      if (run.kind === "violated") {
        this.#findings.addKept(run, file, kept.text, attempt);
        return { outcome: "failed", reason: null };
      }
      if (run.kind === "unknown") this.#noteIfDown(run);
      doubts.push(...truthy([run.kind === "unknown" ? run.what : refusal]));
    }
    const judged = REPLAYS_MAX - doubts.length;
    if (judged === 0) return { outcome: "stale", reason: `here: ${doubts[0]}` };
    return {
      outcome: "not-shown",
      reason: `did not show in ${counted(judged, "run")}; timing varies, so the bug can still be there`,
    };
  }

  async #search(): Promise<void> {
    const { budgetMs, jobs, known, shard } = this.#order;
    const beganMs = this.#elapsedMs();
    const isOver = () => this.#elapsedMs() - beganMs >= budgetMs || this.#obstacles.length > 0;
    this.#doing = () => {
      const { entries } = this.#findings;
      const fresh = entries.filter((entry) => whyKnown(entry, known) === null).length;
      const { episodes, requests } = this.#coverage.covered;
      const time = `${timeSpan(this.#elapsedMs() - beganMs)} of ${timeSpan(budgetMs)}`;
      const ending = isOver() ? " · finishing the last episode" : "";
      return `${time} · ${fresh} new, ${entries.length - fresh} known · ${counted(episodes, "episode")}, ${counted(requests, "request")}${ending}`;
    };
    const work = async (job: number) => {
      // On a busy machine, a small budget can be over before the first run has begun.
      for (let count = 0; count === 0 || !isOver(); count++) {
        const birth = { job, shard: shard?.index ?? 1, spent: count === 0 ? 0 : (this.#elapsedMs() - beganMs) / budgetMs };
        const draw = livesOn(birth) ? drawLongPlan : drawPlan;
        await this.#searchOnce(seedFor(this.#seed, `${birth.shard} ${job} ${count}`), draw, isOver);
      }
    };
    await Promise.all(range(jobs).map((job) => this.#guarded(() => work(job))));
    if (this.#obstacles.length > 0 || this.#stopping.signal.aborted) return;
    this.#obstacles.push(...truthy([whyNoTest(this.#coverage.covered, this.#unjudged.length)]));
  }

  async #searchOnce(seed: number, draw: typeof drawLongPlan, isOver: () => boolean): Promise<void> {
    const run = await runOnce(this.#order.subject, launch, this.#stopping.signal, (rig) => {
      const plan = draw(seed, this.#choicesFor(rig.cluster), this.#coverage.notTried);
      return this.#coverage.during(rig, () => rig.player.playPlan(plan, isOver));
    });
    if (run.kind === "violated") this.#findings.add(run);
    if (this.#coverage.covered.requests === 0) {
      const advice = "give bft requests that your application accepts, with --load (docs/test-nodes.md)";
      throw new Error(run.kind === "unknown" ? `${run.what}; ${advice}` : "no request got through");
    }
    if (run.kind !== "unknown") return;
    this.#keepUnjudged(run);
    this.#noteIfDown(run);
  }

  #noteIfDown({ stayedDown, what }: UnjudgedRun): void {
    if (stayedDown !== undefined) this.#downReason ??= `replica ${stayedDown} stayed down after a repair (${what})`;
  }

  #choicesFor(cluster: RunningCluster): Choices {
    const { subject, faults: wanted, requested } = this.#order;
    const { reasons } = this.#coverage;
    const choices = {
      system: cluster.quorums,
      faults: [] as FaultName[],
      lies: liesOf(subject.system),
      upgrade: subject.upgrade,
    };
    for (const name of FAULT_NAMES) {
      const why = wanted.includes(name)
        ? (whyUnwanted(name, subject.system, requested) ?? whyNever(name, choices, cluster))
        : "left out by your flags";
      if (why === null) choices.faults.push(name);
      else reasons.set(name, why);
    }
    if (choices.faults.length > 0) return choices;
    throw new Error(`none of the faults is possible here (${wanted.map((name) => `${name}: ${reasons.get(name)}`).join("; ")})`);
  }

  #keepUnjudged({ what, steps, logs }: UnjudgedRun): void {
    const { folder, subject } = this.#order;
    const transcript = scenarioText(subject, "unconfirmed", what, steps);
    const name = `unconfirmed-${sha256(transcript).slice(0, 8)}`;
    const saved = { file: `${name}.yaml`, suspicion: what, transcript };
    if (this.#unjudged.push(saved) > UNCONFIRMED_MAX) return;
    saveUnconfirmed(folder, saved);
    saveLogs(folder, name, logs);
  }

  /** The new findings share the time, the most frequent one first. */
  async #examine(): Promise<void> {
    const { budgetMs, known } = this.#order;
    const fresh = this.#findings.entries.filter((entry) => entry.transcript !== null && whyKnown(entry, known) === null);
    const endMs = this.#elapsedMs() + clamp(EXAMINING.share * budgetMs, EXAMINING.msMin, EXAMINING.msMax);
    for (const [index, { id }] of fresh.toSorted((a, b) => b.runs - a.runs).entries())
      await this.#findings.examine(id, (endMs - this.#elapsedMs()) / (fresh.length - index), this.#attempt);
  }

  readonly #attempt: Attempt = (plan, doing, limit) => {
    this.#doing = () => doing;
    const signal = AbortSignal.any(truthy([this.#stopping.signal, limit]));
    return runOnce(this.#order.subject, launch, signal, ({ player }) => player.playPlan(plan)).catch((error: unknown) => {
      if (limit?.aborted) return null;
      throw error;
    });
  };

  #report(isInterrupted: boolean): Report {
    const { subject, shard, folder } = this.#order;
    const { covered, runs, notTried, reasons } = this.#coverage;
    const { transcripts, others, scenarios } = savedFilesIn(folder);
    return {
      test: this.#test,
      shard,
      isProgram: true,
      seed: this.#seed,
      endedAt: Date.now(),
      processorMs: Math.round(cpuTimeMs()),
      isInterrupted,
      replays: this.#replays,
      findings: this.#findings.entries,
      tried: { views: 0, runs, unconfirmed: this.#unjudged.length, unexamined: 0 },
      effort: covered.episodes === 0 ? undefined : { unit: "episodes", count: covered.episodes },
      unconfirmedRuns: this.#unjudged.slice(0, UNCONFIRMED_MAX),
      notReplayed: [...transcripts, ...others].filter((file) => !scenarios.includes(file)),
      notTried,
      notTested: [...this.#coverage.notTested, ...notTestedIn(subject.system)],
      unused: [],
      obstacles: truthy([...this.#obstacles, this.#downReason]),
      live: { ...covered, whyNot: Object.fromEntries(reasons), scenarioFlags: scenarioFlagsOf(subject) },
    };
  }
}

/** A text says why the file cannot be played. */
function keptScenario(folder: string, file: string, subject: ClusterSetup) {
  try {
    const text = readSaved(folder, file);
    return { text, ...readScenario(text, subject) };
  } catch (error) {
    return whyUnreadable(error);
  }
}
