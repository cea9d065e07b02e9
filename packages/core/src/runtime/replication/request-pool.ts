import { getOrCreate, groupBy, range } from "../../base/collections.ts";
import type { ClientId, ReplicaId } from "../../base/ids.ts";
import type { Signed } from "../../base/messages.ts";
import { NAMES_SHOWN, type RequestName } from "../machine.ts";
import type { ReplicaConfig } from "./config.ts";
import { MEMORY_BOUNDS } from "./memory-bounds.ts";
import type { Request } from "./messages.ts";

interface Waiting {
  readonly request: Signed<Request>;
  readonly relayedBy: ReplicaId | null;
  /** Counts the requests in the order of their arrival. */
  readonly arrival: number;
  /**
   * True if the client sent the request to this replica on purpose.
   * It then expects a reply, even if `repliers` omits this replica.
   */
  fromClient: boolean;
  proposed: boolean;
  /** True if a batch contained the request while its `previous` request was still waiting. */
  isPostponed: boolean;
  /** True if a batch has ever contained the request without executing it. */
  wasSkipped: boolean;
  /** The postponed requests that wait for this request. */
  postponed: readonly Waiting[];
  /** The status interval since which the request has been ready to execute in the current view. */
  since: number;
}

/**
 * A request is late after this many idle intervals (see `age`).
 * One is too few, because a request can arrive just before it ends.
 */
const LATE_INTERVALS = 2;
/** Two such idle times belong together if the primary has worked for at most this many intervals between them. */
const BUSY_BETWEEN_STALLS_MAX = 6;

/** The most requests that a replica relays again in one status interval, and how fast it gets there (`overdue`). */
const RELAYED = { most: 128, growth: 8 };

/** A shorter backlog needs no timer of its own, because that for the oldest request already limits its wait. */
const BACKLOG_MIN = 5;

/**
 * The clients of a large batch get their answers together, and return together. Their first few requests would fill the
 * pipeline with tiny batches, each of which costs all replicas a round of votes. So the pool remembers the size of a
 * large batch, and forgets a share of it with each further batch. With fewer clients, waiting costs more than it saves.
 */
const LARGE_BATCH = { requestsMin: 64, kept: 0.9 };

type Sized = Pick<Signed<Request>, "message" | "payload">;

export type RequestKey = string;

export function requestKey(request: RequestName): RequestKey {
  return `${request.client}/${request.timestamp}`;
}

export function namesOf(requests: readonly RequestName[]): readonly RequestName[] {
  return requests.slice(0, NAMES_SHOWN).map(({ client, timestamp }) => ({ client, timestamp }));
}

/** Verified requests that have not been executed yet, oldest first. */
export class RequestPool {
  readonly #waiting = new Map<RequestKey, Waiting>();
  #quotas: Quotas;
  readonly #config: ReplicaConfig;
  /** The requests that this replica has forwarded in this status interval, and to whom. */
  readonly #forwarded = new Map<RequestKey, ReplicaId>();
  #unproposed = 0;
  #lastTaken = 0;
  /** See `LARGE_BATCH`. */
  #recentlyTaken = 0;
  /** True after a batch runs out of steps. Clients then take turns until all waiting requests fit into one batch. */
  #isCostly = false;
  /** True if the last batch had the oldest requests, although they did not all fit (`#isOvertaken`). */
  #tookOldest = false;
  #removed = 0;
  /** For each client, the value of `#removed` when one of its requests was last removed. */
  readonly #lastRemoved = new Map<ClientId, number>();
  /** The latest interval in which a batch has run out of steps. */
  cutShortIn = 0;
  #intervals = 0;
  #idleIntervals = 0;
  /** A request is late if it has waited since this interval or an earlier one. */
  #lateSince = -1;
  /** How many intervals were not idle since requests last became late. */
  #busySinceStall = Number.POSITIVE_INFINITY;
  #hasStalledAgain = false;
  #arrivals = 0;
  /** What `overdue` has returned last, and the value of `#arrivals` at that time. */
  #relayed = { keys: [] as readonly RequestKey[], arrivals: 0 };
  /** The backlog has the requests up to the arrival `last`. It began with `size` of them. */
  #backlog = { last: 0, size: 0 };

  constructor(config: ReplicaConfig) {
    this.#config = config;
    this.#quotas = new Quotas(config);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** How many requests have left the pool so far. */
  get removed(): number {
    return this.#removed;
  }

  get(key: RequestKey | null): Pick<Waiting, "request" | "fromClient"> | undefined {
    return key === null ? undefined : this.#waiting.get(key);
  }

  full(request: Sized, relayedBy: ReplicaId | null): boolean {
    return !this.#quotas.allow(request, relayedBy);
  }

  add(request: Signed<Request>, relayedBy: ReplicaId | null, isChosen = true): void {
    const fromClient = relayedBy === null && isChosen;
    const since = this.#intervals;
    const arrival = ++this.#arrivals;
    const marks = { proposed: false, isPostponed: false, wasSkipped: false };
    const waiting = { request, relayedBy, arrival, fromClient, since, postponed: [], ...marks };
    this.#waiting.set(requestKey(request.message), waiting);
    this.#quotas.count(request, relayedBy, 1);
    this.#unproposed += 1;
  }

  /** True only once for each request and leader, until `allowForwarding` is called. */
  mayForward(key: RequestKey, leader: ReplicaId): boolean {
    if (this.#forwarded.get(key) === leader) return false;
    this.#forwarded.set(key, leader);
    return true;
  }

  allowForwarding(): void {
    this.#forwarded.clear();
  }

  remove(key: RequestKey): void {
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return;
    this.#waiting.delete(key);
    this.#forwarded.delete(key);
    this.#removed += 1;
    this.#lastRemoved.set(waiting.request.message.client, this.#removed);
    if (!waiting.proposed) this.#unproposed -= 1;
    this.#quotas.count(waiting.request, waiting.relayedBy, -1);
    waiting.isPostponed = false;
    for (const later of waiting.postponed) {
      if (!later.isPostponed) continue;
      later.isPostponed = false;
      later.since = Math.max(later.since, waiting.since);
      this.#mark(later, false);
    }
  }

  /**
   * Keeps a request that was ordered before its `previous` request, so that a lying primary cannot reset its waiting
   * time.
   * Returns false if `previous` is not in the pool and so might never arrive. The client must then resend the request.
   */
  postpone(key: RequestKey): boolean {
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return false;
    const { client, previous } = waiting.request.message;
    const earlier = previous === null ? undefined : this.#waiting.get(requestKey({ client, timestamp: previous }));
    if (earlier === undefined) return false;
    waiting.wasSkipped = true;
    if (waiting.isPostponed) return true;
    this.#mark(waiting, true);
    waiting.isPostponed = true;
    earlier.postponed = [...earlier.postponed, waiting];
    return true;
  }

  #mark(waiting: Waiting, proposed: boolean): void {
    if (waiting.proposed !== proposed) this.#unproposed += proposed ? -1 : 1;
    waiting.proposed = proposed;
  }

  oldest(): RequestKey | null {
    for (const [key, { isPostponed }] of this.#waiting) if (!isPostponed) return key;
    return null;
  }

  /**
   * Names the requests that were waiting when the previous backlog was done. So the name stays until all of them are
   * executed. Null if they are few.
   */
  backlog(): string | null {
    const oldest = this.#oldest();
    if (oldest === undefined) return null;
    if (oldest.arrival > this.#backlog.last) this.#backlog = { last: this.#arrivals, size: this.size };
    return this.#backlog.size < BACKLOG_MIN ? null : `up to ${this.#backlog.last}`;
  }

  #oldest(): Waiting | undefined {
    const key = this.oldest();
    return key === null ? undefined : this.#waiting.get(key);
  }

  /**
   * The requests to relay to the leader again. Call this once in each status interval.
   * The leader might have lost the oldest request, refused it, or discarded it as too early. A client can arrange that
   * for a whole window of requests. So if relaying has helped, this also returns others that have waited for a whole
   * interval, more of them each time. A leader that is only slow gets no further load.
   */
  overdue(): readonly Signed<Request>[] {
    const { keys, arrivals } = this.#relayed;
    const oldest = this.#oldest();
    const hasHelped = keys.some((key) => !this.#waiting.has(key));
    const others = hasHelped ? [...this.#waiting.values()].filter((each) => each !== oldest && each.arrival <= arrivals) : [];
    // A request must not reach the leader before its `previous` one.
    others.sort((a, b) => a.request.message.timestamp - b.request.message.timestamp);
    const most = Math.min(RELAYED.growth * keys.length, RELAYED.most);
    const chosen = oldest === undefined ? [] : fillBatch([oldest, ...others.slice(0, most - 1)], this.#config);
    const requests = chosen.map(({ request }) => request);
    this.#relayed = { keys: requests.map(({ message }) => requestKey(message)), arrivals: this.#arrivals };
    return requests;
  }

  *requests(): IterableIterator<Signed<Request>> {
    for (const { request } of this.#waiting.values()) yield request;
  }

  /** Ends a status interval. `idle` is true if the primary could have proposed all waiting requests. */
  age(idle: boolean): void {
    this.#intervals += 1;
    this.#idleIntervals = idle ? this.#idleIntervals + 1 : 0;
    if (this.#idleIntervals >= LATE_INTERVALS) this.#lateSince = this.#intervals - LATE_INTERVALS;
    if (!idle) this.#busySinceStall += 1;
    const beginsStall = this.#idleIntervals >= LATE_INTERVALS && this.size > 0 && this.#busySinceStall > 0;
    if (!beginsStall) return;
    this.#hasStalledAgain = this.#busySinceStall <= BUSY_BETWEEN_STALLS_MAX;
    this.#busySinceStall = 0;
  }

  /** True if the latest idle time that made requests late came soon after another. */
  get hasStalledAgain(): boolean {
    return this.#hasStalledAgain;
  }

  isLate(key: RequestKey): boolean {
    const waiting = this.#waiting.get(key);
    return waiting !== undefined && !waiting.isPostponed && waiting.since <= this.#lateSince;
  }

  /** `intervals` counts only whole status intervals. */
  longestWaiting(): { readonly key: RequestKey; readonly intervals: number } | null {
    let longest: { readonly key: RequestKey; readonly since: number } | null = null;
    for (const [key, { isPostponed, since }] of this.#waiting)
      if (!isPostponed && (longest === null || since < longest.since)) longest = { key, since };
    return longest && { key: longest.key, intervals: Math.max(0, this.#intervals - longest.since - 1) };
  }

  /** How many status intervals have ended. */
  get intervals(): number {
    return this.#intervals;
  }

  /** The oldest request that no batch has contained, and the interval since which it waits. */
  longestLeftOut(): { readonly request: Request; readonly since: number } | null {
    for (const { request, wasSkipped, since } of this.#waiting.values())
      if (!wasSkipped) return { request: request.message, since };
    return null;
  }

  memory(): readonly unknown[] {
    return [...this.#waiting].map(([key, { proposed, isPostponed }]) => ({ key, proposed, isPostponed }));
  }

  /**
   * Takes the oldest requests for the next batch. If they do not all fit, clients take turns (but see `#isOvertaken`).
   * While other batches are in flight, takes nothing until as many requests wait as the previous batch had, or nearly
   * as many as a recent large one. So batches grow with the load.
   */
  take(othersInFlight: boolean): readonly Signed<Request>[] {
    if (othersInFlight && this.#unproposed < Math.max(this.#lastTaken, this.#recentlyTaken)) return [];
    let taken = fillBatch(this.#notProposed(), this.#config);
    const allFit = taken.length === this.#unproposed;
    this.#tookOldest = !allFit && !this.#tookOldest && this.#isOvertaken(taken[0]);
    if ((!allFit && !this.#tookOldest) || this.#isCostly) taken = fillBatch(this.#inTurns(), this.#config);
    if (allFit) this.#isCostly = false;
    for (const waiting of taken) this.#mark(waiting, true);
    this.#lastTaken = taken.length;
    if (taken.length > 0) this.#recentlyTaken = Math.floor(LARGE_BATCH.kept * this.#recentlyTaken);
    if (taken.length >= LARGE_BATCH.requestsMin) this.#recentlyTaken = Math.max(this.#recentlyTaken, taken.length);
    const hasPostponed = taken.some(({ postponed }) => postponed.length > 0);
    return (hasPostponed ? fillBatch(withPostponed(taken), this.#config) : taken).map(({ request }) => request);
  }

  /**
   * True if the request would have been executed by now in the order of arrival. If clients only took turns, a client's
   * 64th request could wait for 64 turns of all clients, and backups would take that for censorship. So while a request
   * is overtaken, every second batch has the oldest requests.
   */
  #isOvertaken(waiting: Waiting | undefined): boolean {
    return waiting !== undefined && waiting.arrival <= this.#arrivals - this.size;
  }

  *#notProposed(): IterableIterator<Waiting> {
    for (const waiting of this.#waiting.values()) if (!waiting.proposed) yield waiting;
  }

  /**
   * Returns the first request of each client, then the second of each, and so on.
   * The most recently served client comes last.
   */
  #inTurns(): readonly Waiting[] {
    const byClient = groupBy(this.#notProposed(), ({ request }) => request.message.client);
    const servedAt = (client: ClientId) => this.#lastRemoved.get(client) ?? 0;
    const queues = [...byClient].sort(([a], [b]) => servedAt(a) - servedAt(b)).map(([, queue]) => queue);
    const longest = Math.max(0, ...queues.map(({ length }) => length));
    return range(longest).flatMap((round) => queues.flatMap((queue) => queue[round] ?? []));
  }

  markProposed(key: RequestKey): void {
    const waiting = this.#waiting.get(key);
    if (waiting !== undefined) this.#mark(waiting, true);
  }

  setProposed(keys: ReadonlySet<RequestKey>): void {
    for (const [key, waiting] of this.#waiting) this.#mark(waiting, waiting.isPostponed || keys.has(key));
  }

  putBack(key: RequestKey): void {
    const waiting = this.#waiting.get(key);
    this.cutShortIn = this.intervals;
    if (waiting !== undefined) waiting.wasSkipped = true;
    if (waiting === undefined || !waiting.proposed || waiting.isPostponed) return;
    this.#mark(waiting, false);
    this.#isCostly = true;
  }

  clear(): void {
    this.#waiting.clear();
    this.#quotas = new Quotas(this.#config);
    this.#unproposed = 0;
  }

  clearProposed(): void {
    this.#busySinceStall = Number.POSITIVE_INFINITY;
    for (const waiting of this.#waiting.values()) {
      this.#mark(waiting, false);
      waiting.isPostponed = false;
      waiting.postponed = [];
      waiting.since = this.#intervals;
    }
  }
}

/**
 * Adds the requests that wait for these, and those that wait for them.
 * Otherwise, a chain would take one batch for each request, and its last request would wait for too long.
 */
function withPostponed(taken: readonly Waiting[]): ReadonlySet<Waiting> {
  const all = new Set(taken);
  for (const { postponed } of all) for (const later of postponed) if (later.isPostponed) all.add(later);
  return all;
}

const SIGNATURE_AND_ID_BYTES = 80;

function fillBatch(waiting: Iterable<Waiting>, { batchOperationsMax, batchBytesMax }: ReplicaConfig): readonly Waiting[] {
  const taken: Waiting[] = [];
  let operations = 0;
  let bytes = 0;
  for (const each of waiting) {
    const { message, payload } = each.request;
    operations += message.operations.length;
    bytes += payload.length + SIGNATURE_AND_ID_BYTES;
    if (taken.length > 0 && (operations > batchOperationsMax || bytes > batchBytesMax)) break;
    taken.push(each);
  }
  return taken;
}

/** The waiting requests that came directly, or through one replica. */
interface Share {
  bytes: number;
  readonly clients: Map<ClientId, { requests: number; bytes: number }>;
}

/**
 * Direct requests have one share of the memory, and the requests that each replica relays have another.
 * Otherwise, lying clients could fill the primary with direct requests.
 * The primary would then drop the requests that backups relay, and the backups would start a view change.
 */
class Quotas {
  readonly #shares = new Map<ReplicaId | null, Share>();
  readonly #clientWindow: number;
  readonly #shareBytes: number;

  constructor(config: ReplicaConfig) {
    this.#clientWindow = config.clientWindow;
    this.#shareBytes = MEMORY_BOUNDS.requests.bytes(config);
  }

  /**
   * One client can use at most half of a share, and less if other clients use the share, too.
   * So large requests can't push out other clients.
   * The primary has a separate share for each backup, so it has room for every request that a correct backup has
   * accepted.
   */
  allow(request: Sized, relayedBy: ReplicaId | null): boolean {
    const share = this.#shares.get(relayedBy);
    const { requests, bytes } = share?.clients.get(request.message.client) ?? { requests: 0, bytes: 0 };
    const free = this.#shareBytes - (share?.bytes ?? 0) - sizeOf(request);
    return requests < this.#clientWindow && bytes + sizeOf(request) <= free;
  }

  count(request: Signed<Request>, relayedBy: ReplicaId | null, change: 1 | -1): void {
    const { client } = request.message;
    const share = getOrCreate(this.#shares, relayedBy, (): Share => ({ bytes: 0, clients: new Map() }));
    const use = getOrCreate(share.clients, client, () => ({ requests: 0, bytes: 0 }));
    share.bytes += change * sizeOf(request);
    use.bytes += change * sizeOf(request);
    use.requests += change;
    if (use.requests === 0) share.clients.delete(client);
  }
}

/**
 * If no client has more unanswered requests of this size, a pool has room for all of them (`Quotas.allow`). That
 * includes a replica which is one batch behind those that have answered, and so still holds the requests of that batch.
 */
export function fairRequests(config: ReplicaConfig, request: Pick<Signed, "payload">): number {
  const room = MEMORY_BOUNDS.requests.bytes(config) / sizeOf(request);
  const batch = Math.min(config.batchOperationsMax, config.batchBytesMax / request.payload.length);
  return Math.max(1, Math.floor(room / (config.clients + 1) - batch / config.clients));
}

/** Estimates the memory: the payload, as much again for the decoded operations, and a kilobyte for the rest. */
function sizeOf({ payload }: Pick<Signed, "payload">): number {
  return 2 * payload.length + 1024;
}
