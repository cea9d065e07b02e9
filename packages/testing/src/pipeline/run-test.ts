import { setImmediate } from "node:timers/promises";
import { whyUnreadable } from "@bft/basics/cli-error";
import { withinBudget } from "@bft/modules/supervised";
import { wallNow } from "@bft/replica";
import { seedFor } from "@bft/search";
import { cpuTimeMs } from "../base/cpu-time.ts";
import { FailedParts, isForUser } from "../base/failed-parts.ts";
import type { Shard } from "../base/shard.ts";
import { codeOf } from "../folder/code-hash.ts";
import { prepareFolder, whyGitIgnores } from "../folder/files.ts";
import { knownIn } from "../folder/known.ts";
import { readSaved, savedFilesIn } from "../folder/saved.ts";
import { NO_COVERAGE } from "../report/coverage.ts";
import { shortfallOf } from "../report/effort.ts";
import { budgetFields, drawSeed } from "../report/matching.ts";
import type { TestReport } from "../report/report.ts";
import { forgetReport, saveReport } from "../report/shard-files.ts";
import { toStored } from "../report/stored.ts";
import { type TestVerdict, verdictOf } from "../report/verdict.ts";
import type { SearchBudget } from "../runner/clock.ts";
import { GRACE_MS } from "../runner/search.ts";
import { Timetable } from "../runner/timetable.ts";
import { FindingStore } from "./findings.ts";
import { replaysMsFor } from "./luck.ts";
import type { SavingContext, TestContext, TestFinding, TestSubject, TimeToDescribe } from "./subject.ts";

/** The folder of a subject, and the reason for each mark in its known.txt. */
export type TestFolder = Readonly<{ path: string; known: ReadonlyMap<string, string> }>;

/** What the user asks of `bft test`, whatever the subject is. */
export interface TestOptions {
  readonly folder: TestFolder;
  /** With 0 ms, the test only replays. */
  readonly budget: SearchBudget;
  /** The value of `--budget`, which also counts in a test that only replays. */
  readonly typedBudgetMs?: number | undefined;
  readonly jobs: number;
  /** Null for a new one. */
  readonly seed: number | null;
  readonly shard: Shard | null;
  /** Whether a requirement that has only lacked time prevents a pass. A shard leaves that to the merge. */
  readonly failsIfShort: boolean;
  /** The version of `bft`. */
  readonly release: string;
  /** A person who has pressed Ctrl+C waits for the counterexamples. A CI service kills its job a few seconds later. */
  readonly isInteractive: boolean;
  readonly signal: AbortSignal;
  /** Called now and then during a long run of the simulator, which lets no timer fire and no signal arrive. */
  onPulse?(): void;
  onWarning(text: string): void;
  onProgress(text: () => string): void;
}

/**
 * Call this before you load the subject. If loading fails or the process is killed, a merge must not count the report
 * that this shard has left on an earlier day.
 * @throws CliError if known.txt is damaged
 */
export function openFolder(path: string, shard: Shard | null): TestFolder {
  if (shard !== null) forgetReport(path, shard);
  return { path, known: knownIn(path) };
}

/**
 * The pipeline of `bft test`. The process can be killed at any time, so nothing waits for the end: the store saves each
 * finding at once, and a shard then saves its report, too. A signal skips what is left of the first three steps.
 * An error in the search, in shrinking or in a description ends only that part, and the verdict names it.
 */
export async function runTest<F extends TestFinding>(subject: TestSubject<F>, options: TestOptions): Promise<TestVerdict> {
  const { folder, budget, shard, signal } = options;
  const head = beginReport(subject, options);
  const timetable = new Timetable(budget, { stopped: () => signal.aborted, onPulse: () => options.onPulse?.() });
  const failedParts = new FailedParts();
  const saving = { folder: folder.path, timetable, failedParts };
  const findings = new FindingStore(subject, saving, folder.known, () => {
    if (shard !== null) saveReport(folder.path, shard, toStored(reportOf(head, subject, findings, failedParts, true)));
  });
  const context = contextOf(options, head.seed, findings, saving);

  // 1. Replay. Saved findings are regression tests, so they run whatever the budget is.
  await withinBudget(GRACE_MS, () => replaySaved(subject, findings, context));

  // 2. Search and group. The subject adds each run that fails to the store, which keeps one run for each id.
  timetable.begin();
  if (budget.ms > 0 && !signal.aborted)
    await subject.search(context).catch((error: unknown) => {
      if (isForUser(error) && findings.reported.length === 0) throw error;
      failedParts.note("the search", error);
    });
  timetable.needNoMore();
  const isInterrupted = signal.aborted;

  // 3. Shrink what the search has found. A file that was there before never changes.
  await subject.shrink?.(findings.searched, context).catch((error: unknown) => failedParts.note("shrinking", error));

  // 4. Save the best run of each finding, and describe those that the user doesn't know yet.
  await withinBudget(GRACE_MS, async () => {
    findings.saveAll();
    const isHurried = signal.aborted && !options.isInteractive;
    findings.describeNew((finding, { left, isFirstOfKind }) => {
      context.onProgress(() => `describing ${finding.id}`);
      const describe = (time: TimeToDescribe) => () =>
        failedParts.attempt(`explaining ${finding.id}`, () => subject.describe?.(finding, isHurried ? "seconds" : time));
      // To explain a saved finding belongs to its replay, which is all that a test without a budget does.
      if (budget.ms === 0) return timetable.within("replaying", describe("enough")) ?? null;
      const whole = timetable.within("reporting", describe("enough"), timetable.endOfTurn("reporting", left));
      // The first finding of its kind is worth more than the deadline.
      return whole ?? (isFirstOfKind ? timetable.within("overtime", describe("little")) : null) ?? null;
    });
  });

  // 5. Report. One test gets its verdict in the same way as the merged reports of many shards.
  const report = reportOf(head, subject, findings, failedParts, isInterrupted);
  if (shard !== null) saveReport(folder.path, shard, toStored(report));
  return verdictOf({ reports: [report], missing: [] }, folder.known, folder.path, options.failsIfShort, (shard?.of ?? 1) > 1);
}

async function replaySaved<F extends TestFinding>(
  subject: TestSubject<F>,
  findings: FindingStore<F>,
  context: TestContext<F>,
): Promise<void> {
  const { folder, signal } = context;
  const replay = async (file: string) => {
    const text = readSaved(folder, file);
    const result = await subject.replay(file, text, context);
    return result && { ...result, text };
  };
  for (const file of savedFilesIn(folder, subject.format, subject.otherFormat).own) {
    if (signal.aborted) return;
    context.onProgress(() => `replaying ${file}`);
    const result = await replay(file).catch(unreadable);
    if (result !== null) findings.addReplay(file, result);
    // Node.js handles signals, and cleans up the programs that have ended, only between two tasks.
    await setImmediate();
  }
}

/** One damaged file must not hide the findings in the others. It only prevents a pass. */
function unreadable(error: unknown) {
  return { outcome: "unreadable", reason: whyUnreadable(error), text: "" } as const;
}

function contextOf<F extends TestFinding>(
  options: TestOptions,
  seed: number,
  findings: FindingStore<F>,
  saving: SavingContext,
): TestContext<F> {
  const { budget, jobs, shard, signal, onProgress } = options;
  const shardIndex = shard?.index ?? 1;
  return {
    ...saving,
    budget,
    replaysMs: replaysMsFor(budget, options.typedBudgetMs),
    jobs,
    shardIndex,
    signal,
    findings,
    needsMore(effort) {
      // Each shard does its part of the minimum. After a new finding, the test fails however short it is.
      const ofAll = effort && { ...effort, count: effort.count * (shard?.of ?? 1) };
      const needsMore = ofAll !== undefined && shortfallOf(ofAll) !== null && !findings.hasNew;
      if (!needsMore) saving.timetable.needNoMore();
      return needsMore;
    },
    seedFor: (...part) => seedFor(seed, [shardIndex, ...part].join(" ")),
    onProgress,
  };
}

/** The part of a report that is known at the start. */
type ReportHead = Pick<TestReport, "test" | "shard" | "format" | "hashVariesWithBuild" | "seed" | "notReplayed">;

/** Also prepares the folder. */
function beginReport(subject: TestSubject, { folder, budget, seed, shard, release, onWarning }: TestOptions): ReportHead {
  const { name, title, options, format, hashVariesWithBuild = false } = subject;
  const code = codeOf(name);
  prepareFolder(folder.path);
  const warning = whyGitIgnores(folder.path);
  if (warning !== null) onWarning(warning);
  return {
    test: { protocol: name, title, ...budgetFields(budget), code, release, options: JSON.stringify(options), seed },
    shard,
    format,
    hashVariesWithBuild,
    seed: seed ?? drawSeed(),
    notReplayed: savedFilesIn(folder.path, format, subject.otherFormat).others,
  };
}

function reportOf<F extends TestFinding>(
  head: ReportHead,
  subject: TestSubject<F>,
  store: FindingStore<F>,
  { texts: errors }: FailedParts,
  isInterrupted: boolean,
): TestReport {
  const { replays, reported: findings, unconfirmedRuns } = store;
  const coverage = { ...NO_COVERAGE, ...subject.coverage(findings, isInterrupted) };
  return {
    ...head,
    endedAt: wallNow(),
    cpuMs: Math.round(cpuTimeMs()),
    isInterrupted,
    replays,
    findings,
    unconfirmedRuns,
    coverage: {
      ...coverage,
      unconfirmed: Math.max(coverage.unconfirmed, unconfirmedRuns.length),
      errors: [...errors, ...coverage.errors],
    },
  };
}
