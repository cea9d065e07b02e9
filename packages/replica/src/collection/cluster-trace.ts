import { groupBy, itemAtStake, NO_OPERATION, requestText, rootDigest, type TraceEvent } from "@bft/core";
import { sha256, wallNow } from "@bft/net";
import { clientsElsewhere } from "../client/home.ts";
import type { ClusterConfig } from "../cluster/config.ts";
import { keptLiars } from "../cluster/liars.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { bootId, traceNow } from "../disk/host-clock.ts";
import { historiesSince, OPEN_MS_MAX, type ReadHistories, readHistories, requestOf } from "../trace/history-reader.ts";
import { showsLie } from "../trace/lies.ts";
import { mergedByTime, mergedCausally } from "../trace/merge.ts";
import { measuredClock, shiftOf } from "../trace/replica-clock.ts";
import { type KeptState, keptState } from "../trace/segment-packer.ts";
import { segmentsOf, type TracePlace, type TraceWindow, traceSegments } from "../trace/segments.ts";
import { TraceReader, type TraceSummary } from "../trace/trace-reader.ts";

/**
 * The replicas' traces and the clients' histories.
 * Reading the events updates counts, so a second pass would count twice.
 * The counts, `liars`, `beginning` and the summaries are incomplete until all events have been read.
 */
export class ClusterTrace {
  readonly histories: ReadHistories;
  /**
   * Counts executed requests that the histories lack for no known reason.
   * Only `events()` updates this count and the next.
   */
  unknownRequests = 0;
  /** Counts executed requests from programs that connect with a client file. Such programs keep no history. */
  requestsElsewhere = 0;
  /** False if the processes ran on several hosts. The replicas' times are then only estimates. */
  readonly hasOneClock: boolean;
  /** Returns the same trace, but as if `replicas` had lied and recorded nothing. */
  readonly without: (replicas: readonly number[]) => ClusterTrace;
  readonly #cluster: ClusterConfig;
  readonly #paths: ClusterPaths;
  readonly #traces: readonly TracePlace[];
  readonly #readers: readonly TraceReader[];
  readonly #isOfThisBoot: boolean;
  readonly #omitted: readonly number[];
  #liarsWithoutTrace: readonly number[] | null = null;

  /** Omits the events after `end`, a time on the clock of this host. */
  constructor(
    dir: string,
    cluster: ClusterConfig,
    end: number,
    window: TraceWindow = { kind: "all" },
    histories: ReadHistories | null = null,
    omitted: readonly number[] = [],
  ) {
    const { clusterId, earlier: before } = cluster;
    const paths = new ClusterPaths(dir);
    const traces = tracesOf(paths, cluster);
    this.without = (ids) => new ClusterTrace(dir, cluster, end, window, this.histories, ids);
    this.#cluster = cluster;
    this.#paths = paths;
    this.#traces = traces;
    this.#omitted = omitted;
    this.hasOneClock = traces.every(({ boot, shiftMs }) => boot === traces[0]?.boot && shiftMs === 0);
    const boot = this.hasOneClock ? (traces[0]?.boot ?? null) : bootId();
    this.#isOfThisBoot = boot === bootId();
    // Times from an earlier boot can't be compared with `end`, but that whole boot came before `end`.
    const until = this.#isOfThisBoot ? end : Number.POSITIVE_INFINITY;
    const options = { folder: paths.history, clusterId, boot, until, before };
    const from = window.kind === "judged" ? judgedFrom(traces, cluster, historiesSince(options)) : beginningOf(traces);
    this.histories = histories ?? readHistories({ ...options, from });
    const part = window.kind === "judged" ? { ...window, from } : window;
    this.#readers = traces.map((trace, replica) => new TraceReader({ ...trace, replica, until }, part));
  }

  get liars(): readonly number[] {
    return this.summaries().flatMap(({ lied, replica }) => (lied || this.#liesUntraced(replica) ? [replica] : []));
  }

  /** The other liars are judged until their `behaves` event, so that a lie excuses nothing that came before it. */
  get liarsFromTheStart(): readonly number[] {
    return this.#readers.flatMap(({ hasLiedUnseen }, id) => (hasLiedUnseen || this.#liesUntraced(id) ? id : []));
  }

  /** A liar's trace can be lost with its disk. */
  #liesUntraced(replica: number): boolean {
    this.#liarsWithoutTrace ??= keptLiars({ dir: this.#paths.dir, config: this.#cluster })
      .map(({ id }) => id)
      .filter((id) => !showsLie(this.#paths.trace(id), this.#cluster.clusterId));
    return this.#omitted.includes(replica) || this.#liarsWithoutTrace.includes(replica);
  }

  /** At most `cutMax` traces may have lost their beginning. */
  isWhole(cutMax = 0): boolean {
    const { ended, earlier, damage, since } = this.histories;
    const areComplete = !ended && since === null && earlier.size === 0 && damage.length === 0;
    return areComplete && this.summaries().filter((each) => !each.fromTheBeginning).length <= cutMax;
  }

  /**
   * The first moment that the histories and all but f traces still cover. Null if they all cover the whole run.
   * `at` is a wall-clock time, or null if the machine has restarted since.
   */
  get beginning(): { readonly seq: number; readonly at: number | null } | null {
    const cut = this.cutTraces();
    const first = itemAtStake(this.#cluster, cut, this.#cluster.faults, ({ replica }) => replica);
    const since = Math.max(first?.since ?? Number.NEGATIVE_INFINITY, this.histories.since ?? Number.NEGATIVE_INFINITY);
    if (since === Number.NEGATIVE_INFINITY) return null;
    const at = this.#isOfThisBoot ? wallNow() - (traceNow() - since) : null;
    return { seq: (first ?? cut[0])?.firstSeq ?? 1, at };
  }

  /** The traces that have lost their beginning, latest first. */
  cutTraces(): readonly TraceSummary[] {
    return this.summaries()
      .filter(({ since, traced, fromTheBeginning }) => since !== null && traced && !fromTheBeginning)
      .sort((a, b) => (b.since ?? 0) - (a.since ?? 0));
  }

  /** The oldest state that a correct replica has kept and that includes batch `seq`. */
  stateAfter(seq: number): KeptState | null {
    const { start, replicas } = this.#cluster;
    const correct = replicas.filter(({ id }) => !this.liars.includes(id));
    const states = correct.flatMap(({ id }) => keptState(this.#paths.trace(id), seq) ?? []);
    const ours = states.filter((state) => start?.seq !== state.seq || rootDigest(state.root, sha256) === start.stateDigest);
    return ours.sort((a, b) => a.seq - b.seq)[0] ?? null;
  }

  /** The order is exact within each process, but approximate between processes. */
  events(): Generator<TraceEvent> {
    const readers = this.#readers.filter((_, replica) => !this.#omitted.includes(replica));
    const streams = [this.histories.events, ...readers.map((reader) => reader.events())];
    // Without a common clock, the times are estimates.
    // In the order of these times, a message could arrive before it was sent.
    const merged = this.hasOneClock ? mergedByTime(streams) : mergedCausally(streams);
    return withUnknown(merged, this.histories, new Set(clientsElsewhere(this.#paths.dir).values()), this);
  }

  /**
   * In this order, each message is sent before it is received. The events of each replica in `down` end with a crash.
   */
  causalEvents(down: ReadonlySet<number>): Generator<TraceEvent> {
    const clients = groupBy(this.histories.events, (event) => ("client" in event ? event.client : -1));
    const replicas = this.#readers.map((reader, id) => withEnds(reader.events(), id, down.has(id)));
    return mergedCausally([...clients.values(), ...replicas, this.#earlyCrashes(down)]);
  }

  /** A replica that is killed right after its first start has no trace. It counts as down from the beginning. */
  #earlyCrashes(down: ReadonlySet<number>): readonly TraceEvent[] {
    return this.#traces.flatMap(({ folder }, replica) => {
      if (!down.has(replica) || traceSegments(folder, true).length > 0) return [];
      const at = beginningOf(this.#traces);
      return Number.isFinite(at) ? { at, kind: "crashed", replica } : [];
    });
  }

  summaries(): readonly TraceSummary[] {
    return this.#readers.map((reader) => reader.summary);
  }

  get otherEngine(): string | null {
    return this.summaries().find(({ otherEngine }) => otherEngine !== null)?.otherEngine ?? null;
  }
}

/**
 * No process records the time of its own crash, so each `crashed` event gets the time of the event before it.
 * A lie ends with its process.
 */
function* withEnds(events: Iterable<TraceEvent>, replica: number, down: boolean): Generator<TraceEvent> {
  let at: number | null = null;
  let isLying = false;
  for (const event of events) {
    if (event.kind === "started" && isLying) yield { at: event.at, kind: "behaves", replica, behaviour: null };
    if (event.kind === "started" || event.kind === "behaves") isLying = event.kind === "behaves" && event.behaviour !== null;
    yield event.kind === "crashed" && at !== null ? { ...event, at } : event;
    at = event.at;
  }
  if (at !== null && down) yield { at, kind: "crashed", replica };
}

function tracesOf(paths: ClusterPaths, { clusterId, replicas }: ClusterConfig): readonly TracePlace[] {
  const traces = replicas.map(({ id }) => ({ folder: paths.trace(id), clock: measuredClock(paths, id) }));
  const local = traces.filter(({ clock }) => clock === null);
  const boots = local.flatMap(({ folder }) => traceSegments(folder).findLast(({ header }) => header)?.header?.boot ?? []);
  const present = bootId();
  const boot = present === null || boots.includes(present) ? present : (boots[0] ?? present);
  return traces.map(({ folder, clock }) =>
    clock === null ? { folder, clusterId, boot, shiftMs: 0 } : { folder, clusterId, boot: clock.boot, shiftMs: shiftOf(clock) },
  );
}

function beginningOf(traces: readonly TracePlace[]): number {
  const times = traces.flatMap((trace) => segmentsOf(trace, false).present[0]?.beginsAt ?? []);
  return times.length === 0 ? Number.NEGATIVE_INFINITY : Math.min(...times);
}

/** Traces begin at different times. Returns the earliest time that the histories and all but f traces cover. */
function judgedFrom(traces: readonly TracePlace[], cluster: ClusterConfig, histories: number | null): number {
  const cuts = traces.flatMap((trace, replica) => {
    const { all, present, isWhole } = segmentsOf(trace, true);
    const at = isWhole && present[0] === all[0] ? null : (present[0]?.beginsAt ?? null);
    return at === null ? [] : { replica, at };
  });
  cuts.sort((a, b) => b.at - a.at);
  const first = itemAtStake(cluster, cuts, cluster.faults, ({ replica }) => replica);
  return Math.max(histories ?? Number.NEGATIVE_INFINITY, first?.at ?? Number.NEGATIVE_INFINITY);
}

type Counts = Pick<ClusterTrace, "unknownRequests" | "requestsElsewhere">;

/** Adds an `invoked` event just before the first execution of each request that no history contains. */
export function* withUnknown(
  events: Iterable<TraceEvent>,
  histories: ReadHistories,
  elsewhere: ReadonlySet<number>,
  counts: Counts,
): Generator<TraceEvent> {
  const { since, earlier, covered } = histories;
  const liars = new Set(histories.events.flatMap((event) => (event.kind === "client-behaves" ? event.client : [])));
  const known = new Set<string>();
  for (const event of events) {
    for (const request of requestOf(event)) known.add(request);
    for (const { client, timestamp, operations } of event.kind === "executed" ? event.requests : []) {
      const request = requestText({ client, timestamp });
      if (known.has(request)) continue;
      // The history is complete around this timestamp, so the client never sent the request.
      // Add no event, so that the checkers notice.
      if (covered.some((range) => range.client === client && range.first <= timestamp && timestamp <= range.last)) continue;
      known.add(request);
      const isBeforeHistories = since !== null && event.at < since + OPEN_MS_MAX;
      // A new replica on another host submits a no-op to say that it is ready, and keeps no history.
      const asksNothing = operations.every((operation) => operation === NO_OPERATION);
      if (elsewhere.has(client)) counts.requestsElsewhere += 1;
      else if (!isBeforeHistories && !asksNothing && !earlier.has(request) && !liars.has(client)) counts.unknownRequests += 1;
      yield { at: event.at, kind: "invoked", client, timestamp, operations, readOnly: false };
    }
    yield event;
  }
}
