import { NO_OPERATION, requestText, rootDigest, type Snapshot, type TraceEvent } from "@bft/core";
import { sha256 } from "@bft/net";
import { clientsElsewhere } from "../client/file.js";
import type { ClusterConfig } from "../cluster/config.js";
import { ClusterPaths } from "../cluster/paths.js";
import { bootId, traceNow } from "../disk/machine-clock.js";
import { historiesSince, OPEN_MS_MAX, type ReadHistories, readHistories, requestOf } from "./history-reader.js";
import { mergedByTime, mergedCausally } from "./merge.js";
import { clockOf, type TraceClock } from "./replica-clock.js";
import { keptState } from "./segment-packer.js";
import { type Segment, segmentsOf, type TraceWindow, traceSegments } from "./segments.js";
import { TraceReader, type TraceSummary } from "./trace-reader.js";

/** Like `TraceWindow`, but without the beginning of the judged part, which `ClusterTrace` finds itself. */
type Window = Exclude<TraceWindow, { readonly kind: "judged" }> | { readonly kind: "judged" };

type JudgedCluster = Pick<ClusterConfig, "clusterId" | "replicas" | "faults" | "start" | "earlier">;

export class ClusterTrace {
  readonly histories: ReadHistories;
  /** False if the replicas or the clients ran on several machines. The replicas' times are then only estimates. */
  readonly hasOneClock: boolean;
  readonly #folders: readonly string[];
  readonly #readers: readonly TraceReader[];
  readonly #unknown: UnknownRequests;
  readonly #isOfThisBoot: boolean;
  readonly #faults: number;
  readonly #start: ClusterConfig["start"];
  /** Returns the same trace, but as if `replicas` had lied and recorded nothing. */
  readonly without: (replicas: readonly number[]) => ClusterTrace;
  readonly #omitted: readonly number[];

  /** @param end a time on the clock of this machine; later events are omitted */
  constructor(
    dir: string,
    cluster: JudgedCluster,
    end: number,
    window: Window = { kind: "all" },
    histories: ReadHistories | null = null,
    omitted: readonly number[] = [],
  ) {
    const { clusterId, replicas, faults, start, earlier: before } = cluster;
    this.without = (ids) => new ClusterTrace(dir, cluster, end, window, this.histories, ids);
    this.#omitted = omitted;
    const paths = new ClusterPaths(dir);
    this.#folders = replicas.map(({ id }) => paths.trace(id));
    this.#faults = faults;
    this.#start = start;
    const clocks = clocksOf(paths, this.#folders);
    this.hasOneClock = clocks.every(({ boot, shiftMs }) => boot === clocks[0]?.boot && shiftMs === 0);
    const boot = this.hasOneClock ? (clocks[0]?.boot ?? null) : bootId();
    // Ignore `end` for a trace of an earlier boot. The clock starts again at each boot, and all events of that trace came before `end`.
    this.#isOfThisBoot = boot === bootId();
    const until = this.#isOfThisBoot ? end : Number.POSITIVE_INFINITY;
    const cut = window.kind === "judged" ? historiesSince({ folder: paths.history, boot, before }) : null;
    const begins =
      window.kind === "judged" ? cutAt(clusterId, this.#folders, clocks, faults) : beginningOf(clusterId, this.#folders, clocks);
    const from = Math.max(cut ?? Number.NEGATIVE_INFINITY, begins);
    this.histories = histories ?? readHistories({ folder: paths.history, clusterId, boot, until, from, before });
    this.#unknown = new UnknownRequests(this.histories, new Set(clientsElsewhere(dir).values()));
    const part: TraceWindow = window.kind === "judged" ? { kind: "judged", from } : window;
    this.#readers = this.#folders.map(
      (folder, replica) => new TraceReader({ folder, clusterId, replica, until, boot, ...clocks[replica] }, part),
    );
  }

  /** Incomplete until all events have been read. */
  get liars(): readonly number[] {
    return this.summaries().flatMap(({ lied, replica }) => (lied || this.#omitted.includes(replica) ? [replica] : []));
  }

  /** True if every client's history is complete, and all but `cutMax` traces begin with the cluster's creation. */
  isWhole(cutMax = 0): boolean {
    const { ended, earlier, damage, since } = this.histories;
    const areComplete = !ended && since === null && earlier.size === 0 && damage.length === 0;
    return areComplete && this.summaries().filter((each) => !each.fromTheBeginning).length <= cutMax;
  }

  /**
   * Where the judged part begins if older events are gone. Otherwise null. `at` is a wall-clock time, and null if the machine has
   * been restarted since. Up to f traces can begin later. Incomplete until all events have been read.
   */
  get beginning(): { readonly seq: number; readonly at: number | null } | null {
    const cut = this.cutTraces();
    const first = cut[this.#faults];
    const since = Math.max(first?.since ?? Number.NEGATIVE_INFINITY, this.histories.since ?? Number.NEGATIVE_INFINITY);
    if (since === Number.NEGATIVE_INFINITY) return null;
    const at = this.#isOfThisBoot ? Date.now() - (traceNow() - since) : null;
    return { seq: (first ?? cut[0])?.firstSeq ?? 1, at };
  }

  /** The traces without a beginning, latest first. Incomplete until all events have been read. */
  cutTraces(): readonly TraceSummary[] {
    return this.summaries()
      .filter(({ since, traced, fromTheBeginning }) => since !== null && traced && !fromTheBeginning)
      .sort((a, b) => (b.since ?? 0) - (a.since ?? 0));
  }

  /** Returns the oldest kept state of a correct replica that includes the batch `seq` of this cluster, or null if there is none. */
  stateAfter(seq: number): { readonly seq: number; readonly root: Snapshot } | null {
    const correct = this.#folders.filter((_, replica) => !this.liars.includes(replica));
    const states = correct.flatMap((folder) => keptState(folder, seq) ?? []);
    const isOurs = ({ seq, root }: (typeof states)[number]) =>
      this.#start?.seq !== seq || rootDigest(root, sha256) === this.#start.stateDigest;
    return states.filter(isOurs).sort((a, b) => a.seq - b.seq)[0] ?? null;
  }

  /** The order is exact within each process, but approximate between processes. The events can be read only once. */
  events(): Generator<TraceEvent> {
    const readers = this.#readers.filter((_, replica) => !this.#omitted.includes(replica));
    const streams = [this.histories.events, ...readers.map((reader) => reader.events())];
    // With several clocks, merge causally, because estimated times can make a message seem to arrive before it was sent.
    return this.#unknown.withMissing(this.hasOneClock ? mergedByTime(streams) : mergedCausally(streams));
  }

  /**
   * The event that sends a message comes before the events that receive it. For each replica in `down`, the last event is a
   * crash. The events can be read only once.
   */
  causalEvents(down: ReadonlySet<number>): Generator<TraceEvent> {
    const clients = new Map<number, TraceEvent[]>();
    for (const event of this.histories.events) {
      const client = "client" in event ? event.client : -1;
      const own = clients.get(client) ?? [];
      own.push(event);
      clients.set(client, own);
    }
    const replicas = this.#readers.map((reader, id) => withEnds(reader.events(), id, down.has(id)));
    return mergedCausally([...clients.values(), ...replicas]);
  }

  /** Incomplete until all events have been read. */
  summaries(): readonly TraceSummary[] {
    return this.#readers.map((reader) => reader.summary());
  }

  /** See `TraceSummary`. */
  get otherEngine(): string | null {
    return this.summaries().find(({ otherEngine }) => otherEngine !== null)?.otherEngine ?? null;
  }

  /** Incomplete until every event from `events` has been read. */
  get unknownRequests(): number {
    return this.#unknown.count;
  }

  /** The number of executed requests from programs with a client file, which leave no history. Incomplete until all events have been read. */
  get requestsElsewhere(): number {
    return this.#unknown.elsewhere;
  }
}

/** No process records its own crash, so each `crashed` event gets the time of the event before it. */
function* withEnds(events: Iterable<TraceEvent>, replica: number, down: boolean): Generator<TraceEvent> {
  let at: number | null = null;
  for (const event of events) {
    if (event.kind === "crashed" && at !== null) yield { ...event, at };
    else yield event;
    at = event.at;
  }
  if (at !== null && down) yield { at, kind: "crashed", replica };
}

/** Returns the time at which the first trace begins. */
function beginningOf(clusterId: string, folders: readonly string[], clocks: readonly TraceClock[]): number {
  const times = folders.flatMap((folder, id) => firstSegment(clusterId, folder, clocks[id], false)?.beginsAt ?? []);
  return times.length === 0 ? Number.NEGATIVE_INFINITY : Math.min(...times);
}

/** Returns the earliest time that all but f traces cover. Traces begin at different times, because a replica with a small disk keeps less. */
function cutAt(clusterId: string, folders: readonly string[], clocks: readonly TraceClock[], faults: number): number {
  const firsts = folders.map((folder, id) => firstSegment(clusterId, folder, clocks[id], true));
  const times = firsts.flatMap((first) => (first === undefined || first.isBeginning ? [] : (first.beginsAt ?? [])));
  return times.sort((a, b) => b - a)[faults] ?? Number.NEGATIVE_INFINITY;
}

function firstSegment(
  clusterId: string,
  folder: string,
  clock: TraceClock | undefined,
  includesPacked: boolean,
): (Segment & { readonly isBeginning: boolean }) | undefined {
  const { segments, isWhole } = segmentsOf(clusterId, traceSegments(folder, includesPacked, clock?.shiftMs));
  const first = segments.find(({ header }) => header?.boot === clock?.boot);
  return first && { ...first, isBeginning: isWhole && first === segments[0] };
}

/** Returns the clock of each trace. On one machine, all traces have the same clock. */
function clocksOf(paths: ClusterPaths, folders: readonly string[]): readonly TraceClock[] {
  const measured = folders.map((_, replica) => clockOf(paths, replica));
  const own: TraceClock = { boot: bootOf(folders.filter((_, replica) => measured[replica] === null)), shiftMs: 0 };
  return measured.map((clock) => clock ?? own);
}

function bootOf(folders: readonly string[]): string | null {
  const last = folders.flatMap((folder) => traceSegments(folder).findLast(({ header }) => header !== null)?.header?.boot ?? []);
  const present = bootId();
  return last.length === 0 || present === null || last.includes(present) ? present : (last[0] ?? null);
}

/** Finds executed requests that no client's history contains. */
export class UnknownRequests {
  count = 0;
  /** Requests of clients that are known to keep no history. */
  elsewhere = 0;
  readonly #histories: ReadHistories;
  readonly #clientsElsewhere: ReadonlySet<number>;
  readonly #known = new Set<string>();
  /** Clients that lie. Their requests never count as unknown. */
  readonly #liars: ReadonlySet<number>;

  constructor(histories: ReadHistories, clientsElsewhere: ReadonlySet<number> = new Set()) {
    this.#histories = histories;
    this.#clientsElsewhere = clientsElsewhere;
    this.#liars = new Set(histories.events.flatMap((event) => (event.kind === "client-behaves" ? [event.client] : [])));
  }

  /**
   * Adds a missing `invoked` event just before the request's first `executed` event. The client might have sent the request
   * without recording it.
   */
  *withMissing(events: Iterable<TraceEvent>): Generator<TraceEvent> {
    for (const event of events) {
      for (const request of requestOf(event)) this.#known.add(request);
      for (const { client, timestamp, operations } of event.kind === "executed" ? event.requests : []) {
        const request = requestText({ client, timestamp });
        if (this.#known.has(request) || this.#isCovered(client, timestamp)) continue;
        this.#known.add(request);
        const isOlder = event.at < (this.#histories.since ?? Number.NEGATIVE_INFINITY) + OPEN_MS_MAX;
        // A new replica on another machine submits a no-op to tell the operator that it is ready. Its client keeps no history.
        const asksNothing = operations.every((operation) => operation === NO_OPERATION);
        if (this.#clientsElsewhere.has(client)) this.elsewhere += 1;
        else if (!isOlder && !asksNothing && !this.#histories.earlier.has(request) && !this.#liars.has(client)) this.count += 1;
        yield { at: event.at, kind: "invoked", client, timestamp, operations, readOnly: false };
      }
      yield event;
    }
  }

  /**
   * True if this timestamp is in a complete part of the client's history. In that case, a request that isn't in the history was
   * never sent.
   */
  #isCovered(client: number, timestamp: number): boolean {
    return this.#histories.covered.some(
      (range) => range.client === client && range.first <= timestamp && timestamp <= range.last,
    );
  }
}
