import { natural } from "@bft/modules";
import * as v from "valibot";
import { SHARDS_MAX } from "../base/shard.js";
import { UNCONFIRMED_NAME } from "../folder/files.js";
import { LIVE } from "./live-coverage.js";

const list = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());
const text = v.string();
const shardNumber = v.pipe(natural, v.minValue(1), v.maxValue(SHARDS_MAX));

const ENTRY = v.object({
  id: v.pipe(text, v.regex(/^[\w-]{1,100}$/)),
  /** The ids of its saved transcripts in earlier releases. */
  formerIds: v.optional(list(text)),
  checker: text,
  harm: v.nullable(text),
  symptom: text,
  /** What people read in place of the symptom. Reports of release 0.7.0 have none. */
  title: v.optional(text),
  needs: list(text),
  what: text,
  /** The invariants that its runs break on their way. */
  leads: list(text),
  /** How many runs of the search have ended like this. */
  runs: natural,
  /** Within the folder of findings. */
  file: text,
  /** Null if the file was there before. */
  transcript: v.nullable(text),
  /** The text of a file that was there before. The checkout of the merge might not have that file. */
  keptText: v.optional(text),
  /** On real processes: where the replicas part, and how often the scenario has shown the finding again. */
  live: v.optional(v.object({ height: v.nullable(natural), repeated: natural, shownAgain: natural })),
  story: list(list(v.object({ text, tone: text }))),
});

const REPLAY = v.object({
  file: text,
  /** A scenario on real processes never passes: if the finding is `not-shown`, that can be luck. */
  outcome: v.picklist(["passed", "not-shown", "failed", "stale", "unreadable"]),
  reason: v.nullable(text),
});

const stretch = v.object({ index: natural, file: text, line: natural, lastLine: natural });
const STRETCH_LINES_MAX = 100_000;
const boundedStretch = v.pipe(
  stretch,
  v.check(({ line, lastLine }) => lastLine >= line && lastLine - line < STRETCH_LINES_MAX),
);

/** The `Coverage` of a single-shot protocol's search, with its size and its sentences. */
const CLASSIC = v.object({
  ...v.entriesFromList(["replicas", "faults", "liars", "openings", "openingsDone", "states", "choices", "samples"], natural),
  isComplete: v.boolean(),
  hasAllInputs: v.boolean(),
  phases: v.nullable(natural),
  obstacle: v.nullable(text),
  /** Missing in the reports of release 0.8.0. */
  untested: v.optional(list(text)),
  /** The promises that no attack breaks. Empty unless the search is complete. */
  holds: list(text),
  covered: list(text),
});

/** The optional fields are missing in the reports of release 0.7.0. */
export const REPORT = v.object({
  /** Shards belong together only if all but `protocol` is the same. `seed` is null if each has drawn its own. */
  test: v.object({
    protocol: text,
    title: v.optional(text),
    budgetMs: v.optional(v.number()),
    workMs: v.optional(v.number()),
    code: v.nullable(text),
    release: text,
    options: text,
    seed: v.nullable(natural),
  }),
  shard: v.nullable(v.object({ index: shardNumber, of: shardNumber })),
  isProgram: v.boolean(),
  seed: natural,
  endedAt: natural,
  processorMs: natural,
  /** Also true in a report that a shard saves while it works. */
  isInterrupted: v.boolean(),
  replays: list(REPLAY),
  findings: list(ENTRY),
  tried: v.object({ views: natural, runs: natural, unconfirmed: natural, unexamined: natural }),
  effort: v.optional(v.object({ unit: v.picklist(["views", "runs", "attacks", "episodes"]), count: natural })),
  unconfirmedRuns: v.optional(
    list(v.object({ file: v.pipe(text, v.regex(UNCONFIRMED_NAME)), suspicion: text, transcript: text })),
  ),
  /** The files among the findings that are no transcripts. */
  notReplayed: v.optional(list(text)),
  classic: v.optional(CLASSIC),
  notes: v.optional(list(text)),
  notTried: list(text),
  notTested: list(text),
  /** Of each thread. The files are relative to the protocol's folder. */
  unused: list(v.object({ messages: list(text), stretches: list(boundedStretch), hasExecuted: v.optional(v.boolean()) })),
  /** Why this is no whole test. */
  obstacles: list(text),
  live: v.optional(LIVE),
});

/** All findings with one signature, and one of their runs. */
export type Entry = v.InferOutput<typeof ENTRY>;
/** The outcome of a saved transcript. */
export type Replay = v.InferOutput<typeof REPLAY>;
/** What one process has seen. A merge needs nothing else, not even the protocol. */
export type Report = v.InferOutput<typeof REPORT>;
