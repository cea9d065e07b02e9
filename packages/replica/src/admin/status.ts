import type { ExecutedRequest } from "@bft/core";
import * as v from "valibot";

/**
 * replica-process.ts fills in these values, and cli/src/status shows them.
 * A new value must be optional, because replicas of earlier releases don't send it.
 */

const number = v.pipe(v.number(), v.finite());
/** Control characters could change what a terminal shows. */
const word = v.pipe(v.string(), v.maxLength(1_000), v.regex(/^\P{Cc}*$/u, "expected no control characters"));
/** An input or output of a classic. */
export const classicValueSchema = v.nullable(v.union([number, word]));
const counts = v.record(word, number);
const ids = listOf(number);

export function listOf<Item extends v.GenericSchema>(item: Item) {
  return v.pipe(v.array(item), v.readonly());
}

function numbers<const Name extends string>(...names: readonly Name[]) {
  return v.object(v.entriesFromList(names, number)).entries;
}

const requestName = v.object(numbers("client", "timestamp"));
export const impairmentSchema = v.object({
  ...numbers("delayMs", "jitterMs", "drop", "duplicate", "reorder"),
  kind: v.exactOptional(word),
});
const fault = v.nullable(v.object({ cut: v.boolean(), ...impairmentSchema.entries }));

const slot = v.object({
  ...numbers("seq", "view", "requests", "operations"),
  digest: v.nullable(word),
  contains: listOf(requestName),
  ...v.entriesFromList(["prePrepared", "prepared", "committed", "executed"], v.boolean()),
  ...v.entriesFromList(["prepares", "commits", "contrary"], ids),
});

const grounds = v.object({
  because: word,
  counted: listOf(v.object({ role: word, round: number, authors: ids, blocks: listOf(word) })),
});

const dag = v.object({
  blocks: listOf(
    v.object({
      ...numbers("round", "author", "requests"),
      block: word,
      links: listOf(word),
      digest: word,
      isLeader: v.boolean(),
    }),
  ),
  leaders: listOf(
    v.object({
      ...numbers("round", "leader"),
      state: v.picklist(["committed", "skipped", "undecided"]),
      block: v.nullable(word),
      grounds: v.optional(grounds),
    }),
  ),
});

/** `MachineStatus` explains these values. */
const machine = v.object({
  ...numbers("view", "lastExecuted", "lowWaterMark", "highWaterMark", "queued", "quorum"),
  primary: v.nullable(number),
  isPrimary: v.boolean(),
  viewChange: v.nullable(v.object({ view: number, votes: ids })),
  waiting: listOf(requestName),
  wants: listOf(v.object(numbers("replica", "view"))),
  checkpointVotes: listOf(v.object({ seq: number, replicas: ids })),
  checkpoint: v.object({ seq: number, stateDigest: word }),
  abstaining: v.nullable(v.object({ until: v.nullable(number) })),
  notUpgraded: v.exactOptional(ids),
  transfer: v.nullable(v.object({ ...numbers("seq", "fetched"), missing: v.nullable(number) })),
  slots: listOf(slot),
  dag: v.exactOptional(dag),
  instance: v.exactOptional(
    v.object({ ...numbers("number", "round"), input: classicValueSchema, outputs: listOf(classicValueSchema) }),
  ),
  turn: v.optional(v.object({ unit: v.picklist(["seq", "view"]), at: number })),
  retained: v.object(numbers("slots", "votes", "requests", "batches", "viewChanges", "checkpointVotes", "snapshots")),
});

const link = v.object({
  ...numbers("replica", "queuedBytes"),
  connected: v.boolean(),
  problem: v.nullable(word),
  fault,
  /** Removing the fault doesn't reset these counts. */
  faultCounts: v.object(numbers("cut", "dropped", "delayed", "duplicated", "reordered", "overflowed")),
  /** The frames that a fault has affected, by kind of message. Missing if there are none. */
  affected: v.exactOptional(counts),
});
export type ReplicaLink = v.InferOutput<typeof link>;

/** Except for uptime, processor time and memory, the counters start again when the members change. */
const status = v.object({
  ...numbers("id", "pid", "uptimeMs", "cpuMs", "diskMs", "operationsExecuted", "clientsConnected", "liesTold"),
  ...numbers("messagesIn", "messagesOut", "bytesIn", "bytesOut"),
  protocol: word,
  service: word,
  behaviour: v.nullable(word),
  /** What the behaviour does, in words. */
  lieSummary: v.exactOptional(word),
  /** How many of `liesTold` came before the present behaviour. */
  earlierLies: v.exactOptional(number),
  /** Set once the replica has been set to lie, after executing `afterSeq`. Unlike `liesTold`, it outlasts a restart. */
  lied: v.exactOptional(v.object({ afterSeq: number, clusterId: word })),
  /** True while the replica asks the others whether it has voted before (core/src/runtime/start-up/first-start.ts). */
  asks: v.optional(v.boolean(), false),
  /** Always true. Commands of release 0.14.0 give no orders to a replica without it. This release ignores it. */
  filtersKindLists: v.exactOptional(v.boolean()),
  metrics: v.nullable(word),
  /** `heapUsedBytes` includes garbage. At `heapLimitBytes`, Node.js ends the process. */
  memory: v.object({ ...numbers("residentBytes", "heapUsedBytes", "heapLimitBytes"), heapAlmostFull: v.boolean() }),
  signatures: v.object(numbers("made", "checked")),
  machine,
  /** How long the oldest request has waited while no other one was executed. */
  waitedMs: v.exactOptional(number),
  /** The leaders that the replica has given up on during `waitedMs`. Missing in earlier releases. */
  formerLeaders: v.exactOptional(listOf(v.object(numbers("leader", "agoMs")))),
  /** The time since the latest drop for the reason `POOL_FULL`. Missing before the first. */
  poolFullAgoMs: v.exactOptional(number),
  links: listOf(link),
  timers: listOf(v.object({ timer: word, dueInMs: number })),
  /** Replicas whose lies this replica can prove (docs/clusters/inspect.md). */
  convicted: ids,
  refused: counts,
  dropped: counts,
  againstPeers: v.record(word, counts),
});
export type ReplicaStatus = v.InferOutput<typeof status>;

/** Why every protocol drops a request for which its pool, or the client's share of the pool, has no room. */
export const POOL_FULL = "client-window-full";

/** A drop counts as recent for this long. Clients repeat their requests in bursts, which can be seconds apart. */
export const RECENT_DROP_MS = 5_000;

/** How many requests have found no room in the pool. Each copy of a request counts. */
export function poolDropsOf({ dropped }: Pick<ReplicaStatus, "dropped">): number {
  return dropped[POOL_FULL] ?? 0;
}

function kind<const Name extends string, Entries extends v.ObjectEntries>(name: Name, entries: Entries) {
  return v.object({ kind: v.literal(name), ...entries });
}

/** Events are only for people. */
const event = v.object({
  /** What the replica's wall clock showed. */
  atMs: number,
  /** The replica's `traceNow`. */
  steadyMs: number,
  event: v.variant("kind", [
    kind("executed", { ...numbers("seq", "view", "operations"), first: v.string() }),
    kind("output", { instance: number, value: classicValueSchema }),
    kind("checkpoint-stable", { seq: number }),
    kind("abstaining", { until: v.nullable(number) }),
    kind("votes-again", { seq: number }),
    kind("view-change-started", { view: number, because: v.string() }),
    kind("view-entered", numbers("view", "primary")),
    kind("evidence", { accused: number, message: v.string(), seq: v.nullable(number) }),
    kind("link", { replica: number, up: v.boolean() }),
    kind("behaviour", { behaviour: v.nullable(v.string()) }),
    kind("link-fault", { replicas: ids, fault }),
    kind("damaged", { why: v.string() }),
    kind("refused", { from: v.string(), reason: v.string(), count: number }),
  ]),
});
export type ReplicaEvent = v.InferOutput<typeof event>;

/** A no-op has no requests. */
export type ExecutedBatch = Readonly<{ seq: number; requests: readonly ExecutedRequest[] }>;

export const reportSchema = v.object({
  status,
  /** The replica's `traceNow` when it made this report. */
  steadyMs: number,
  /** Skips unknown events, because later releases can have more kinds. */
  events: v.pipe(
    v.array(v.unknown()),
    v.transform((all): readonly ReplicaEvent[] => all.filter((each) => v.is(event, each))),
  ),
});
