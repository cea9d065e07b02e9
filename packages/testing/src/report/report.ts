import type { Suspect } from "@bft/counterexamples";
import type { Shard } from "../base/shard.ts";
import type { UnconfirmedFile } from "../folder/files.ts";
import type { FindingSignature } from "../folder/ids.ts";
import type { SavedFormat } from "../folder/saved.ts";
import type { TestCoverage } from "./coverage.ts";

/** A counterexample for people, line by line. A `tone` such as "bad" lets the screen choose a colour. */
export type CounterexampleLines = readonly (readonly Readonly<{ text: string; tone: string }>[])[];

/** All runs with one id, and the one that stands for them. */
export interface ReportedFinding extends FindingSignature {
  readonly id: string;
  /** The ids that earlier releases have given its saved files. */
  readonly formerIds: readonly string[];
  /** The violation that users see, such as "fork". Null if the run only breaks an invariant or a limit. */
  readonly harm: string | null;
  /** What people read in place of the symptom. */
  readonly title?: string | undefined;
  readonly what: string;
  /** The invariants that its runs break on their way. */
  readonly leads: readonly string[];
  /** How many runs of the search have ended like this. */
  readonly runs: number;
  /** Within the folder of findings. */
  readonly file: string;
  /** Whether the file was there before the test. */
  readonly isReplayed: boolean;
  /** The content of the file, because the checkout of a merge might not have it. */
  readonly text: string | undefined;
  /** Empty if nobody has needed it, or if there was no time for it. */
  readonly counterexample: CounterexampleLines;
  readonly suspects?: readonly Suspect[] | undefined;
  /** Set if the test had no time to finish shrinking it. */
  readonly unshrunk?: boolean | undefined;
  /** On real processes: where the replicas part, how often the scenario has shown it again, and its lies. */
  readonly live?:
    | Readonly<{ height: number | null; repeated: number; shownAgain: number; lies?: readonly string[] | undefined }>
    | undefined;
}

/** What has become of a saved finding. */
export interface ReplayResult {
  readonly file: string;
  /** A finding that depends on luck is `not-shown` if its runs were too few to call it fixed (pipeline/luck.ts). */
  readonly outcome: "passed" | "not-shown" | "failed" | "stale" | "unconfirmed" | "unreadable";
  readonly reason: string | null;
  /** Set if the replay is `unconfirmed`, and the file is that of a stall. */
  readonly wasStall?: boolean | undefined;
}

/** Which test a report is about. Shards belong together only if all but `protocol` is the same. */
export interface TestIdentity {
  readonly protocol: string;
  /** What the protocol is called in every folder. */
  readonly title: string;
  readonly budgetMs?: number | undefined;
  readonly workMs?: number | undefined;
  /** A hash of the user's files. Null if there are none. */
  readonly code: string | null;
  readonly release: string;
  readonly options: string;
  /** Null if each shard has drawn its own. */
  readonly seed: number | null;
}

/** What one process has seen. A verdict needs nothing else, not even the protocol. */
export interface TestReport {
  readonly test: TestIdentity;
  readonly shard: Shard | null;
  readonly format: SavedFormat;
  /** Whether two builds of the same source can differ in `test.code`, as those of an engine do. */
  readonly hashVariesWithBuild: boolean;
  readonly seed: number;
  readonly endedAt: number;
  readonly cpuMs: number;
  /** Also true in a report that a shard saves while it works. */
  readonly isInterrupted: boolean;
  readonly replays: readonly ReplayResult[];
  /** The files among the findings that have another format. */
  readonly notReplayed: readonly string[];
  readonly findings: readonly ReportedFinding[];
  readonly unconfirmedRuns: readonly UnconfirmedFile[];
  readonly coverage: TestCoverage;
}

/** What a subject says about a finding. */
export type FindingDescription = Pick<ReportedFinding, "counterexample" | "suspects">;
