import { setTimeout as sleep } from "node:timers/promises";
import { ClusterError, reasonOf } from "@bft/basics/errors";
import { PacedQueue, sum, type TimedCall, utf8Length } from "@bft/core";
import {
  type ClientResult,
  type ClusterClient,
  type ClusterConfig,
  canWrite,
  type FolderClient,
  mightTakeEffect,
  NoQuorumError,
  quorumOf,
  ReplacedError,
} from "@bft/replica";
import { type Expiry, expiryOf } from "./expiry.ts";

/** While this many requests are unanswered, new operations wait, so that they can share the next request. */
const SHARED_MAX = 2;
/**
 * A request that no further call can join waits while this many requests are unanswered.
 * The cluster would accept 64 from one client.
 */
const REQUESTS_MAX = 32;
const WAITING_MAX = 10_000;
const WAITING_BYTES_MAX = 64 << 20;
/** After this time, an unanswered request fails, and stops counting towards `SHARED_MAX` and `REQUESTS_MAX`. */
const GIVE_UP_MS = 600_000;
const LOOK_EVERY_MS = 50;
/** If the cluster's last answer is older than this, the cluster might be down. Writes then wait for a new answer. */
const RECENT_MS = 50;
/**
 * A program that hangs up this long after its last data has given up.
 * One that hangs up at once, like `nc -N`, still wants answers.
 */
export const GAVE_UP_MS = 100;
const SWEEP_BYTES = 100;
const OVERLOADED = "overloaded: too many operations wait for the cluster, so try again later";
export const NO_TIME = "too few replicas have said what time it is";

export class NotAnsweredError extends Error {
  override readonly name = "NotAnsweredError";
  readonly code: "no-quorum" | "replaced" | "busy" | "closed" | "operation-too-large" | "refused";
  readonly what: string;
  /** True if the operations might have taken effect, or might still do so. If false, they never will. */
  readonly mayHaveExecuted: boolean;

  constructor(code: NotAnsweredError["code"], what: string, mayHaveExecuted: boolean) {
    super(`${what}; ${mayHaveExecuted ? "the operations might still be executed" : "the operations were not executed"}`);
    this.code = code;
    this.what = what;
    this.mayHaveExecuted = mayHaveExecuted;
  }
}

export interface Answer {
  readonly results: readonly ClientResult[];
  readonly seq: number;
}

export interface Call {
  readonly timeoutMs: number;
  /** Replaces `timeoutMs` if the operations change nothing. */
  readonly readTimeoutMs?: number | undefined;
  /** The earliest time at which the operations make a key expire. */
  readonly deadline?: number | undefined;
  /** The connection that the operations came from. See `abandon`. */
  readonly from?: object;
}

/** Times are from `performance.now()`. */
interface Waiting extends TimedCall {
  readonly bytes: number;
  readonly call: Call;
  /** When the operations joined the queue. */
  queuedAt: number;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: NotAnsweredError) => void;
}

export type Submitting = Pick<ClusterClient, "submit" | "check">;

interface RequestsOptions {
  readonly limits: Pick<ClusterConfig["limits"], "batchOperationsMax" | "batchBytesMax">;
  readonly viewTimeoutMs: number;
  readonly isKv: boolean;
  /** The cluster's time, or null while it is unknown. */
  readonly now: () => number | null;
}

/**
 * All programs share one client, and its requests are executed in order.
 * So if an operation times out and a later read is answered, the operation either has taken effect or never will.
 *
 * Many programs repeat a command if its answer is late, and the command could then take effect twice.
 * So while the cluster doesn't answer, operations wait in the gateway, which can still drop them.
 * Only operations that were sent just before the cluster went silent might take effect later.
 */
export class Requests {
  readonly #client: Submitting;
  readonly #options: RequestsOptions;
  readonly #open = new Set<Waiting>();
  #bytes = 0;
  readonly #queue: PacedQueue<Waiting>;
  seq = 0;
  #answeredAt = Number.NEGATIVE_INFINITY;
  /** When the number of unanswered requests last rose from 0 to 1. */
  #askedAt = 0;
  /** Set if another cluster has taken the place of ours, and no program has been told yet. */
  #untold: ReplacedError | null = null;
  /** The id of the latest replacement cluster that programs have been told about. */
  #cluster: string | null = null;
  #isClosed = false;
  readonly #looking: NodeJS.Timeout;
  readonly #expiry: Expiry;
  readonly now: () => number | null;

  constructor(client: Submitting, options: RequestsOptions) {
    this.#client = client;
    this.#options = options;
    const { batchOperationsMax, batchBytesMax } = options.limits;
    const besideSweep = { batchOperationsMax: batchOperationsMax - 1, batchBytesMax: batchBytesMax - SWEEP_BYTES };
    this.#queue = new PacedQueue({ ...besideSweep, eagerRequests: SHARED_MAX, requestsMax: REQUESTS_MAX }, options.viewTimeoutMs);
    this.now = options.now;
    this.#expiry = expiryOf(options.isKv, () => this.#send(), this.now);
    this.#looking = setInterval(() => this.#giveUpOld(), LOOK_EVERY_MS).unref();
    this.#send();
  }

  /** Waits for the cluster's time, which is unknown until enough replicas have told theirs. @throws NotAnsweredError */
  async knownTime(timeoutMs: number): Promise<number> {
    const end = performance.now() + timeoutMs;
    for (;;) {
      const now = this.now();
      if (now !== null) return now;
      if (this.#isClosed) throw new NotAnsweredError("closed", "the gateway ends", false);
      if (performance.now() >= end) throw new NotAnsweredError("no-quorum", NO_TIME, false);
      await sleep(LOOK_EVERY_MS);
    }
  }

  get oldestMs(): number {
    const [oldest] = this.#open;
    return oldest === undefined ? 0 : performance.now() - oldest.since;
  }

  get #onTheWay(): number {
    return this.#queue.unansweredRequests;
  }

  get silentMs(): number {
    return this.#onTheWay === 0 ? 0 : performance.now() - Math.max(this.#answeredAt, this.#askedAt);
  }

  get isStuck(): boolean {
    return this.silentMs > 2 * RECENT_MS;
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#looking);
    this.#expiry.close();
    for (const each of this.#open) this.#fail(each, "closed", "the gateway ends");
  }

  abandon(from: object): void {
    for (const each of this.#queue.waiting)
      if (each.call.from === from) this.#fail(each, "closed", "the program has closed its connection");
  }

  async execute(operations: readonly string[], call: Call): Promise<Answer> {
    const bytes = sum(operations, (operation) => utf8Length(operation));
    try {
      this.#client.check(operations);
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      const code = error.code === "operation-too-large" ? error.code : "refused";
      throw new NotAnsweredError(code, error.message, false);
    }
    if (this.#untold !== null) {
      const { clusterId, what } = this.#untold;
      this.#cluster = clusterId;
      this.#untold = null;
      throw new NotAnsweredError("replaced", what, false);
    }
    if (this.#open.size >= WAITING_MAX || this.#bytes + bytes > WAITING_BYTES_MAX)
      throw new NotAnsweredError("busy", OVERLOADED, false);
    return new Promise((resolve, reject) => {
      const since = performance.now();
      const { readTimeoutMs } = call;
      const timeoutMs = readTimeoutMs === undefined || operations.some(canWrite) ? call.timeoutMs : readTimeoutMs;
      const waiting: Waiting = { operations, bytes, call, since, timeoutMs, queuedAt: since, resolve, reject };
      this.#open.add(waiting);
      this.#bytes += bytes;
      this.#queue.add(waiting);
      // All operations from the current turn of the event loop are sent together.
      setImmediate(() => this.#send());
    });
  }

  #send(): void {
    for (;;) {
      const { call: next, isAlone = false } = this.#queue.next ?? {};
      const isDue = this.#expiry.isDue(next !== undefined);
      const hasRequest = next === undefined ? isDue && this.#onTheWay < SHARED_MAX : this.#queue.isDue();
      if (!hasRequest) return;
      const isAnswering = !this.#options.isKv || performance.now() < this.#answeredAt + RECENT_MS;
      // The cluster might be down. Send nothing more until it answers one of the outstanding requests.
      if (!isAnswering && this.#onTheWay > 0) return;
      const mustAsk = !isAnswering && next?.operations.some(canWrite);
      const sweeps = isDue || (next !== undefined && this.#expiry.isOld());
      // If the next call needs its own request, the sweep must go ahead separately.
      if (mustAsk || (sweeps && next !== undefined && isAlone && !this.#expiry.wasClean(next.queuedAt))) {
        if (!this.#expiry.isAsking()) void this.#request(() => false, true);
        return;
      }
      void this.#request(({ operations }) => isAnswering || !operations.some(canWrite), sweeps && !isAlone);
    }
  }

  async #request(accepts: (unit: Waiting) => boolean, sweeps: boolean): Promise<void> {
    if (this.#onTheWay === 0) this.#askedAt = performance.now();
    const sweep = sweeps ? this.#expiry.sweep() : null;
    const request = this.#queue.take({ accepts, first: sweep?.operation }, performance.now());
    for (const { call } of request.calls) if (call.deadline !== undefined) this.#expiry.expect(call.deadline);
    try {
      const options = { timeoutMs: GIVE_UP_MS, linger: false, inOrder: true, shared: request.shared };
      const { results, seq, load, view, ordered } = await this.#client.submit(request.operations, options);
      this.#answeredAt = performance.now();
      this.seq = seq;
      sweep?.learn(results[0]);
      // The calls that were crowded out join the queue again.
      for (const unit of request.calls) unit.queuedAt = this.#answeredAt;
      for (const [unit, own] of this.#queue.answered(request, { results, load, view, ordered }, this.#answeredAt)) {
        unit.resolve({ results: own, seq });
        this.#end(unit);
      }
      for (const unit of this.#queue.shed(this.#answeredAt)) this.#fail(unit, "busy", OVERLOADED, false);
    } catch (error) {
      sweep?.learn(undefined);
      const what = error instanceof NoQuorumError ? error.what : reasonOf(error);
      // If the client has not sent the request, its calls must not count as sent.
      if (!mightTakeEffect(error)) for (const unit of request.calls) this.#queue.giveUp(unit);
      if (error instanceof ReplacedError) this.#report(error);
      else for (const unit of request.calls) this.#fail(unit, "no-quorum", what);
      // If the client can't send anything at the moment, retrying at once would be a busy loop.
      await sleep(LOOK_EVERY_MS, null, { ref: false });
      this.#queue.failed(request);
    }
    this.#send();
  }

  /**
   * Tells all waiting programs that the cluster was replaced.
   * If none waits, tells the next caller, which might rely on old data.
   */
  #report(replaced: ReplacedError): void {
    if (this.#open.size > 0) this.#cluster = replaced.clusterId;
    for (const each of this.#open) this.#fail(each, "replaced", replaced.what);
    this.#untold = replaced.clusterId === this.#cluster ? null : replaced;
  }

  #giveUpOld(): void {
    const now = performance.now();
    for (const each of this.#open) {
      if (now - each.since < each.timeoutMs) continue;
      const cause = this.#queue.timeOut(each);
      const what = cause === "sent" ? "no answer from the cluster" : "the cluster does not answer";
      if (cause === "overloaded") this.#fail(each, "busy", OVERLOADED, false);
      else this.#fail(each, "no-quorum", `${what} within ${each.timeoutMs / 1000} s`, cause === "sent");
    }
  }

  #fail(unit: Waiting, code: NotAnsweredError["code"], what: string, isSent = this.#queue.giveUp(unit)): void {
    unit.reject(new NotAnsweredError(code, what, isSent));
    this.#end(unit);
  }

  #end(unit: Waiting): void {
    if (this.#open.delete(unit)) this.#bytes -= unit.bytes;
  }
}

const SICK_MS = 5000;

/** Reads `client.config` on each call, because the members can change. */
export function healthOf(client: Pick<FolderClient, "config" | "reachable">, requests: Pick<Requests, "oldestMs" | "silentMs">) {
  const { config, reachable } = client;
  const needed = quorumOf(config);
  const waitingMs = Math.round(Math.max(requests.oldestMs, requests.silentMs));
  return { ok: reachable >= needed && waitingMs < SICK_MS, replicas: config.replicas.length, reachable, needed, waitingMs };
}
