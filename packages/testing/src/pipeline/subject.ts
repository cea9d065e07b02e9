import type { Observed } from "@bft/basics/pass/requirements";
import type { FailedParts } from "../base/failed-parts.ts";
import type { UnconfirmedFile } from "../folder/files.ts";
import type { FindingSignature } from "../folder/ids.ts";
import type { SavedFormat } from "../folder/saved.ts";
import type { TestCoverage } from "../report/coverage.ts";
import type { SearchEffort } from "../report/effort.ts";
import type { FindingDescription, ReplayResult, ReportedFinding } from "../report/report.ts";
import type { SearchBudget } from "../runner/clock.ts";
import type { Timetable } from "../runner/timetable.ts";

/**
 * Something that `bft test` can test. The pipeline (run-test.ts) knows a subject only through this interface, and calls
 * its methods in the order in which they stand here. An object serves one test, so it can remember what it has done.
 *
 * Each kind has a file in ../subjects, and cli/src/testing/subjects.ts chooses one from the flags.
 * `F` is the subject's own form of a finding, which also holds the run.
 */
export interface TestSubject<F extends TestFinding = TestFinding> {
  /** As the user names it: a file, a command or a built-in name. Shards compare the hashes of the files in it. */
  readonly name: string;
  /** The same name in every folder, such as `mine.ts`. */
  readonly title: string;
  /** All options that change the search. Shards belong together only if these give the same JSON. */
  readonly options: object;
  readonly format: SavedFormat;
  /** Set if some of its findings have that `format` instead. */
  readonly otherFormat?: SavedFormat;
  /** Set if two builds of the same source can have different hashes. */
  readonly hashVariesWithBuild?: boolean;
  /** Set if `serialize` is quick. Otherwise, a file gets only the first run, and in the end the best one. */
  readonly savesEachImprovement?: boolean;

  /** Plays a saved finding. Null if the file shall not count. @throws Error if the text is damaged */
  replay(file: string, text: string, context: TestContext<F>): Promise<SubjectReplay<F> | null>;

  /** Searches for `context.budget`, and passes each run that fails to `context.findings.add`. An error loses none. */
  search(context: TestContext<F>): Promise<void>;

  /** Of two runs with the same id, the one that shall stand for both. */
  simpler(present: F, found: F): F;

  /** Looks for simpler runs of the search's findings, and passes each to `context.findings.replace`. */
  shrink?(groups: readonly FindingGroup<F>[], context: TestContext<F>): Promise<void>;

  /** The text of the finding's file, which `replay` gets in later tests. */
  serialize(finding: F, context: SavingContext): string;

  /** Saves further evidence, just before the finding's file is written, and after a replay that has failed. */
  saveLogs?(finding: F, folder: string): void;

  /** The counterexample of a finding that is not known. The timetable can cut this short. */
  describe?(finding: F, time: TimeToDescribe): FindingDescription;

  /** What the subject has tried so far. A shard also asks in the middle of the test, which counts as interrupted. */
  coverage(findings: readonly ReportedFinding[], isInterrupted: boolean): SubjectCoverage;
}

/** A subject needs a row in the table of requirements, and must count all that its row names. */
export type SubjectCoverage = Partial<Omit<TestCoverage, "observed">> & { readonly observed: readonly [Observed, ...Observed[]] };

/** With `little`, a description leaves out what takes longest. With `seconds`, the process is about to be killed. */
export type TimeToDescribe = "enough" | "little" | "seconds";

/** One run that has failed, as far as the pipeline must know it. */
export interface TestFinding extends FindingSignature {
  /** From `idOf`. */
  readonly id: string;
  readonly format?: SavedFormat;
  /** What people read in place of the symptom. */
  readonly title: string;
  /** The violation, with its replicas and numbers. It names no path of this computer. */
  readonly what: string;
  /** The ids that earlier releases have given this finding. They still mark it in known.txt. */
  readonly formerIds?: readonly string[];
  /** The invariants that the run breaks on its way to this violation. */
  readonly leads?: readonly string[];
  /** Set if the run only breaks an invariant, and the search goes on to the violation that might follow. */
  readonly isPreliminary?: boolean;
  /** What the report shall say, if the subject knows that without `describe`. */
  readonly details?: Pick<ReportedFinding, "counterexample" | "live">;
}

/** How a saved finding has ended this time. There is a `finding` if it has failed. */
export type SubjectReplay<F> = Omit<ReplayResult, "file"> & { readonly finding?: F };

/** All runs with one id. The fields always have their latest values. */
export interface FindingGroup<F> {
  /** The run that stands for all. */
  readonly finding: F;
  /** How often the search has found it. */
  readonly runs: number;
  /** Whether known.txt marks it. */
  readonly isKnown: boolean;
}

/** What a subject can do with the store of findings (findings.ts). */
export interface FindingSink<F> {
  /** The findings that only the search has shown, in the order of their first runs. */
  readonly searched: readonly FindingGroup<F>[];
  /** Counts the run for its id. If that id is new, the run is saved before this returns. */
  add(finding: F): void;
  /** Lets this run stand for all with its id. */
  replace(finding: F): void;
  /** Lets the report say how to finish shrinking this finding. */
  markUnshrunk(id: string): void;
  has(id: string): boolean;
  /** Whether any finding, replayed or new, has broken this checker. */
  hasViolationOf(checker: string): boolean;
  /** Saves a run that has no verdict. Returns false instead if enough of those are saved. */
  addUnconfirmed(run: UnconfirmedFile): boolean;
  /** Such as "1 new, 2 known". */
  countsText(): string;
}

/** What a subject needs to write a finding down. */
export interface SavingContext {
  readonly folder: string;
  /** Limits all work in the simulator. Its time begins with the search. */
  readonly timetable: Timetable;
  /** Takes the errors that the test can survive. */
  readonly failedParts: FailedParts;
}

/** What the pipeline offers to a subject. */
export interface TestContext<F> extends SavingContext {
  /** For the search. Replays and shrinking come on top. */
  readonly budget: SearchBudget;
  /** How long the replays of one finding that depends on luck may take. */
  readonly replaysMs: number;
  /** How many threads or clusters may search at a time. */
  readonly jobs: number;
  /** From 1. A test without shards is the first one. */
  readonly shardIndex: number;
  /** Aborted when the user wants the test to end. Each method must then return soon, and not throw. */
  readonly signal: AbortSignal;
  readonly findings: FindingSink<F>;
  /** Whether a search that has tried only so much shall go on beyond `budget.ms`, at most until `timetable.endMs`. */
  needsMore(effort: SearchEffort | undefined): boolean;
  /** A seed for one part of the search, such as a thread. It follows from `--seed`, and differs between shards. */
  seedFor(...part: readonly number[]): number;
  /** Says what the subject is doing. The screen calls `text` whenever it wants a new line. */
  onProgress(text: () => string): void;
}
