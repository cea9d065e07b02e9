import { type Call, type CallLimits, CallQueue, type CallRequest, type Choice } from "./call-queue.ts";
import { Pace, type PacedOutcome, type SentRequest } from "./pace.ts";

// Under a lasting overload, the oldest waiting call is always about to time out. If the client sent it, the cluster
// would work only for programs that have stopped waiting. So the client sheds such calls: they fail without being sent.
// A call is shed only if all of this holds, so that a burst which the cluster can finish in time loses nothing:
// 1. Another call has timed out although the cluster was answering, and calls have been waiting ever since.
// 2. The call has too little time left for its answer.
// 3. The latest call still waits, and has enough time.

/** A call needs this many expected latencies plus `ms`, because latencies vary; but at most a share of its timeout. */
const TIME_NEEDED = { latencies: 3, ms: 500, shareMax: 0.5 } as const;

/** A call whose program stops waiting `timeoutMs` after the time `since`. */
export interface TimedCall extends Call {
  readonly since: number;
  readonly timeoutMs: number;
}

/** A `CallQueue` that keeps a backlog in the client. Times are milliseconds of any steady clock. */
export class PacedQueue<C extends TimedCall> {
  readonly #queue: CallQueue<C>;
  readonly #pace: Pace;
  readonly #sent = new Map<CallRequest<C>, SentRequest>();
  #latest: C | null = null;
  #hasTimedOut = false;
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(limits: CallLimits, viewTimeoutMs: number) {
    this.#queue = new CallQueue(limits);
    this.#pace = new Pace(viewTimeoutMs);
  }

  get unansweredRequests(): number {
    return this.#queue.unansweredRequests;
  }

  get waiting(): readonly C[] {
    return this.#queue.waiting;
  }

  get isEmpty(): boolean {
    return this.#queue.isEmpty;
  }

  get next(): CallQueue<C>["next"] {
    return this.#queue.next;
  }

  add(call: C): void {
    if (this.isEmpty) this.#hasTimedOut = false;
    this.#latest = call;
    this.#queue.add(call);
  }

  /** Returns false only if the call is certain never to execute. */
  giveUp(call: C): boolean {
    if (call === this.#latest) this.#latest = null;
    return this.#queue.giveUp(call);
  }

  /**
   * Gives up a call whose time is over. If it was not sent, the result says whether the cluster has answered other
   * calls in the second half of the wait (`overloaded`) or not (`unanswered`).
   */
  timeOut(call: C): "sent" | "overloaded" | "unanswered" {
    const isAnswering = this.#answeredAtMs > call.since + call.timeoutMs / 2;
    this.#hasTimedOut ||= isAnswering;
    if (this.giveUp(call)) return "sent";
    return isAnswering ? "overloaded" : "unanswered";
  }

  /** Call this before `take`. Gives up the returned calls, which are certain never to execute. */
  shed(nowMs: number): readonly C[] {
    if (!this.#hasTimedOut || this.#latest === null || !this.#hasTime(this.#latest, nowMs)) return [];
    return this.#queue.giveUpWhile((call) => !this.#hasTime(call, nowMs));
  }

  isDue(): boolean {
    return this.#pace.hasRoom && this.#queue.isDue();
  }

  /** The request counts until `answered` or `failed`, even if its calls end, because the client still resends it. */
  take(choice: Choice<C>, nowMs: number): CallRequest<C> {
    const request = this.#queue.take({ callsMax: this.#pace.callsMax, ...choice });
    this.#sent.set(request, this.#pace.sent(request.operations, nowMs));
    if (this.isEmpty) this.#latest = null;
    return request;
  }

  answered(request: CallRequest<C>, outcome: PacedOutcome, nowMs: number) {
    const sent = this.#sent.get(request);
    if (sent !== undefined) this.#pace.answered(sent, outcome, nowMs);
    this.#sent.delete(request);
    this.#answeredAtMs = nowMs;
    return this.#queue.answered(request, outcome.results);
  }

  failed(request: CallRequest<C>): readonly C[] {
    const sent = this.#sent.get(request);
    if (sent !== undefined) this.#pace.failed(sent);
    this.#sent.delete(request);
    return this.#queue.failed(request);
  }

  #hasTime({ since, timeoutMs }: C, nowMs: number): boolean {
    const { latencies, ms, shareMax } = TIME_NEEDED;
    const neededMs = Math.min(latencies * this.#pace.expectedMs + ms, shareMax * timeoutMs);
    return since + timeoutMs - nowMs >= neededMs;
  }
}
