import { ClusterError } from "@bft/basics/errors";
import { type CallRequest, getOrCreate, type OperationResult, PacedQueue, readMulti, type TimedCall } from "@bft/core";
import { type Cancel, realNextTick, setDeadline, systemClock } from "@bft/net";
import { quorumOf } from "../cluster/config.ts";
import { ANSWER_TIMEOUT_MS } from "../cluster/timeouts.ts";
import type { ClusterClient } from "./cluster-client.ts";
import { FolderClient, mightTakeEffect, ReplacedError } from "./folder-client.ts";

/** A program with this few open calls sends each of them as soon as the pace allows. */
const EAGER_REQUESTS = 4;
/** With fast reads, other calls use only this share of the client's window, so that they can't starve the reads. */
const ORDERED_SHARE = 0.75;
/** While the client can't send, we check at this interval whether any call still waits. */
const LOOK_EVERY_MS = 100;

/** Why one call has failed. `cause` is the client's error, if there is one. */
export class CallError extends Error {
  override readonly name = "CallError";
  readonly code: string;
  readonly mayHaveExecuted: boolean;

  constructor(reason: Reason, mayHaveExecuted: boolean) {
    super(reason.message, reason instanceof Error ? { cause: reason } : {});
    this.code = reason.code;
    this.mayHaveExecuted = mayHaveExecuted;
  }
}

type Reason = Readonly<{ code: string; message: string }>;

const CLOSED: Reason = { code: "closed", message: "the connection to the cluster was closed" };
const ABORTED: Reason = { code: "aborted", message: "the call was aborted" };

function windowFull(timeoutMs: number): Reason {
  return { code: "window-full", message: `earlier calls had no answer within ${timeoutMs / 1000} s` };
}

/** For a call that has waited behind earlier ones. Only programs with many open calls expect `window-full`. */
function unsent({ isBacklog, timeoutMs }: OpenCall, cause: "overloaded" | "unanswered"): Reason {
  const within = `within ${timeoutMs / 1000} s`;
  const why = {
    overloaded: `the cluster is overloaded: this call waited behind too many others to get an answer ${within}`,
    unanswered: `earlier calls had no answer ${within}: the cluster is overloaded or makes no progress`,
  };
  return { code: isBacklog ? "window-full" : "no-quorum", message: `${why[cause]}; nothing was submitted` };
}

const READING = new Set(["get", "length", "range", "deadline", "keys", "scan", "balance", "total"]);

/** False if the operation changes nothing in any built-in service. */
export function canWrite(operation: string): boolean {
  const [word = ""] = operation.split(" ", 1);
  return readMulti(operation)?.do.some(canWrite) ?? !READING.has(word);
}

type CallOptions = Readonly<{ timeoutMs: number; signal: AbortSignal | undefined; readOnly: boolean }>;

interface OpenCall extends TimedCall {
  readonly options: CallOptions;
  readonly queue: PacedQueue<OpenCall>;
  readonly cancelTimer: Cancel;
  /** True if a whole window of other calls was open when this one was made. */
  readonly isBacklog: boolean;
  /** That of the call's latest request. */
  timestamp: number;
  readonly resolve: (results: readonly OperationResult[]) => void;
  readonly reject: (error: unknown) => void;
}

/** A program's open calls, with their timeouts and signals. `PacedQueue` decides when they are sent. */
export class Calls {
  readonly #source: FolderClient | ClusterClient;
  readonly #ordered: PacedQueue<OpenCall>;
  /** Fast reads need requests of their own, and don't wait for writes. */
  readonly #fastReads: PacedQueue<OpenCall>;
  readonly #open = new Set<OpenCall>();
  /** A signal gets one listener for all its calls, because Node.js warns about more than 10. */
  readonly #bySignal = new Map<AbortSignal, Set<OpenCall>>();
  /** Set if the news of another cluster has reached only requests whose calls had ended. */
  #untold: ReplacedError | null = null;
  /** The id of the latest such cluster that the program knows of. */
  #toldOf: string | null = null;
  #latestLook: Readonly<{ look: string; message: string }> | null = null;
  #isSending = false;
  #isClosed = false;

  constructor(source: FolderClient | ClusterClient) {
    this.#source = source;
    const { limits, reads, timeouts } = source.config;
    const queueWith = (share: number) =>
      new PacedQueue<OpenCall>(
        { ...limits, eagerRequests: EAGER_REQUESTS, requestsMax: Math.ceil(share * limits.clientWindow) },
        timeouts.viewChangeMs,
      );
    this.#ordered = queueWith(reads === "fast" ? ORDERED_SHARE : 1);
    this.#fastReads = queueWith(1);
  }

  /** Fails with a CallError, or with a ClusterError if no replica would accept the operations. */
  make(operations: readonly string[], options: CallOptions): Promise<readonly OperationResult[]> {
    return new Promise((resolve, reject) => {
      const { timeoutMs, signal, readOnly } = options;
      const client = this.#client;
      this.throwIfEnded(signal);
      if (timeoutMs === 0) throw new CallError(windowFull(timeoutMs), false);
      client.check(operations);
      signal?.addEventListener("abort", this.#onAbort);
      const queue = readOnly && client.config.reads === "fast" ? this.#fastReads : this.#ordered;
      const cancelTimer = setDeadline(() => this.#onTimeout(call), timeoutMs);
      const isBacklog = this.#open.size >= client.window;
      const since = systemClock.now();
      const call: OpenCall = {
        operations,
        since,
        timeoutMs,
        options,
        queue,
        cancelTimer,
        isBacklog,
        timestamp: 0,
        resolve,
        reject,
      };
      this.#open.add(call);
      if (signal) getOrCreate(this.#bySignal, signal, () => new Set<OpenCall>()).add(call);
      queue.add(call);
      this.#sendSoon();
    });
  }

  /** @throws CallError if the connection is closed, or the signal is aborted */
  throwIfEnded(signal: AbortSignal | undefined): void {
    if (this.#isClosed) throw new CallError(CLOSED, false);
    if (signal?.aborted) throw new CallError(ABORTED, false);
  }

  /** Open calls fail. Also closes the client. */
  close(): Promise<void> {
    this.#isClosed = true;
    for (const call of this.#open) this.#fail(call, CLOSED, call.queue.giveUp(call));
    return this.#source.close();
  }

  get #client(): ClusterClient {
    return this.#source instanceof FolderClient ? this.#source.current : this.#source;
  }

  /** Lets the program's running code make its other calls first, but waits for no timer and no I/O. */
  #sendSoon(): void {
    if (this.#isSending || (this.#ordered.isEmpty && this.#fastReads.isEmpty)) return;
    this.#isSending = true;
    realNextTick(() => void this.#sendDue());
  }

  async #sendDue(): Promise<void> {
    const queues = [this.#ordered, this.#fastReads];
    const isDue = (queue: PacedQueue<OpenCall>) => queue.isDue();
    try {
      while (queues.some(isDue)) {
        // The calls stay in their queue meanwhile, so one that is given up is never sent.
        await this.#source.untilReady(LOOK_EVERY_MS);
        if (this.#untold !== null) throw this.#untold;
        for (const queue of queues) {
          if (!this.#client.canSubmit || !isDue(queue)) continue;
          for (const call of queue.shed(systemClock.now())) this.#fail(call, unsent(call, "overloaded"), false);
          while (this.#client.canSubmit && isDue(queue)) void this.#sendNext(queue);
        }
      }
    } catch (error) {
      // An open request can bring the same news first. The calls that wait now were then made after it.
      const isTold = error instanceof ReplacedError && error.clusterId === this.#toldOf;
      if (!isTold) this.#failWaiting(error);
    }
    this.#isSending = false;
    if (queues.some(isDue)) this.#sendSoon();
  }

  async #sendNext(queue: PacedQueue<OpenCall>): Promise<void> {
    const request = queue.take({}, systemClock.now());
    try {
      const outcome = await this.#submit(request, queue === this.#fastReads);
      for (const [call, results] of queue.answered(request, outcome, systemClock.now())) {
        this.#end(call);
        call.resolve(results);
      }
    } catch (error) {
      for (const call of queue.failed(request)) this.#onError(call, error, mightTakeEffect(error));
      if (error instanceof ReplacedError) this.#failWaiting(error);
    }
    this.#sendSoon();
  }

  #submit({ operations, shared, calls }: CallRequest<OpenCall>, readOnly: boolean) {
    // Even if its calls end early, the request burdens the cluster, and so must keep its place in the window.
    const timeoutMs = Math.max(ANSWER_TIMEOUT_MS, ...calls.map((call) => call.timeoutMs));
    const onSent = (timestamp: number) => {
      for (const call of calls) call.timestamp = timestamp;
    };
    const outcome = this.#client.submit(operations, { timeoutMs, linger: false, readOnly, shared, onSent });
    return this.#source instanceof FolderClient ? this.#source.unlessReplaced(outcome) : outcome;
  }

  #onTimeout(call: OpenCall): void {
    const { queue, timeoutMs, timestamp } = call;
    const client = this.#client;
    const cause = queue.timeOut(call);
    if (cause === "sent") return this.#fail(call, client.noQuorum(timeoutMs, { client: client.id, timestamp }), true);
    const couldBeLoad = queue.unansweredRequests > 0 && client.reachable >= quorumOf(client.config);
    if (couldBeLoad) this.#fail(call, unsent(call, cause), false);
    else this.#fail(call, call.isBacklog ? this.#whyBacklogFails(timeoutMs) : client.noQuorum(timeoutMs, null), false);
  }

  /** Finding out which replicas are down reads files, and thousands of calls can fail at once. So they share a look. */
  #whyBacklogFails(timeoutMs: number): Reason {
    const look = `${timeoutMs} ${this.#client.reachable} ${Math.floor(systemClock.now() / LOOK_EVERY_MS)}`;
    if (this.#latestLook?.look !== look) this.#latestLook = { look, message: this.#client.noQuorum(timeoutMs, null).message };
    return { code: "window-full", message: this.#latestLook.message };
  }

  readonly #onAbort = ({ target }: Event): void => {
    for (const call of this.#bySignal.get(target as AbortSignal) ?? []) this.#fail(call, ABORTED, call.queue.giveUp(call));
  };

  #failWaiting(error: unknown): void {
    if (error instanceof ReplacedError && error.clusterId !== this.#toldOf) this.#untold = error;
    for (const call of [...this.#ordered.waiting, ...this.#fastReads.waiting])
      this.#onError(call, error, call.queue.giveUp(call));
  }

  #onError(call: OpenCall, error: unknown, mayHaveExecuted: boolean): void {
    if (error instanceof ReplacedError) {
      this.#toldOf = error.clusterId;
      this.#untold = null;
    }
    if (error instanceof ClusterError) return this.#fail(call, error, mayHaveExecuted);
    this.#end(call);
    call.reject(error);
  }

  #fail(call: OpenCall, reason: Reason, mayHaveExecuted: boolean): void {
    this.#end(call);
    // Replicas execute an ordered read like any other request, even if it writes.
    const onlyReads = call.options.readOnly && this.#client.config.module === null && !call.operations.some(canWrite);
    call.reject(new CallError(reason, mayHaveExecuted && !onlyReads));
  }

  #end(call: OpenCall): void {
    call.cancelTimer();
    this.#open.delete(call);
    const { signal } = call.options;
    if (!signal) return;
    const calls = this.#bySignal.get(signal);
    calls?.delete(call);
    if (calls?.size !== 0) return;
    this.#bySignal.delete(signal);
    signal.removeEventListener("abort", this.#onAbort);
  }
}
