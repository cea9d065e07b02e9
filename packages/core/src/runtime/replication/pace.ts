import { bytesOfAnswer, bytesOfRequest, FIXED_BYTES } from "./active-clients.ts";
import type { Outcome } from "./client-types.ts";

// A request that waits in the cluster causes more work, because its client resends it and the replicas relay it. A call
// that waits in its client costs nothing. So a client limits the bytes in its unanswered requests to a window
// (docs/design/performance.md#overload and #delays). The window is the larger of two amounts:
//
// - The client's share of the room that any cluster has. It depends on the load that the replicas serve
//   (active-clients.ts), and not on the latency. So a leader that delays requests keeps getting them, the backups see
//   that they wait, and the protocol's timers judge the leader. Each client gets an equal share, or more if the others
//   leave theirs unused.
// - As much as the cluster answers without delay, as in delay-based congestion control for TCP. A liar can withhold
//   this amount, but that leaves the share.
//
// A slow service might need longer for the shares than the timers allow. So the share halves after a wait that no
// leader survives. One request can always be open, so the window can't help if there are too many clients.

const WINDOW = {
  /** Room for eight short requests. A one-file protocol times them as a backlog (`backlog` in request-pool.ts). */
  firstBytes: 68 << 10,
  /** The least growth in a round trip with timely answers. */
  stepBytes: 2 << 10,
  /** An unused window halves in this time, because other clients might have taken its room. */
  unusedMs: 2_000,
  /** With fewer calls, most of a request's cost would be its fixed cost. */
  callsMin: 32,
} as const;

const SHARE = {
  /** All shares together hold about 30 values of 60 kB, 250 short requests, or the operations of one full batch. */
  totalBytes: 2 << 20,
  /** Up to the share, the window grows by this factor in a round trip, because a first count can be too low. */
  growth: 8,
  /** Until replicas have reported their load, all of a default cluster's identities count as active. */
  unknownClients: 32,
  /**
   * A leader loses its view once the backups have seen a request wait for four view timeouts. They might see less than
   * the client does, but no leader survives eight (docs/start/guarantees.md).
   */
  timeoutsMax: { inLaterView: 4, inSameView: 8 },
  halvingsMax: 6,
  /** After an answer this quick, twice the share is still answered within one timeout. */
  timeoutsToDouble: 0.5,
} as const;

/** An answer is late if it takes longer than `factor` times the lowest latency so far, plus `ms`. */
const LATE = {
  /** Well below the time after which a client resends a request. */
  ms: 200,
  /** Even without a backlog, a request can wait for a part of the leader's pipeline. */
  factor: 1.4,
} as const;

/** What a `Pace` knew when a request was sent. */
export interface SentRequest {
  readonly atMs: number;
  readonly bytes: number;
  /** Includes this request. */
  readonly openBytes: number;
  /** That of the latest answer, or 0. */
  readonly earlierLatencyMs: number;
  /** The bytes that the cluster had served to other clients. */
  readonly othersBytes: number;
  /** The highest view of any answer. */
  readonly view: number;
}

/** What a `Pace` learns from an answer. */
export type PacedOutcome = Pick<Outcome, "results" | "load" | "view" | "ordered">;

/** Decides how many requests a client may have unanswered. Times are milliseconds of any steady clock. */
export class Pace {
  readonly #viewTimeoutMs: number;
  /** The bytes that may be open. It shrinks only after a late answer or while unused. One request may exceed it. */
  #window: number = WINDOW.firstBytes;
  /** When the window was last needed, or last halved for being unused. */
  #usedAtMs = 0;
  /** These two sum up exactly the requests that are `sent`, and neither `answered` nor `failed`. */
  #openBytes = 0;
  #openRequests = 0;
  /** Latencies. The least never rises, and `#expectedMs` never exceeds the latest. */
  #leastMs = Number.POSITIVE_INFINITY;
  #latestMs = 0;
  #expectedMs = 0;
  /** True from a late answer until the window is halved for being unused. */
  #wasLate = false;
  /** The highest counts of active clients in this round trip, which has begun at `sinceMs`, and in the one before. */
  #clients = { now: 0, before: 0, sinceMs: Number.NEGATIVE_INFINITY };
  /** How often the share is halved, from 0 to `SHARE.halvingsMax`, and when that number has last changed. */
  #halvings = { count: 0, atMs: Number.NEGATIVE_INFINITY };
  /** A short request can have a long answer. So each request also counts the size of the recent answers. */
  #answerBytes = 0;
  /** The running total in the latest ordered answer. Only the difference between two totals has a meaning. */
  #othersBytes = 0;
  /** Never decreases. */
  #view = 0;

  constructor(viewTimeoutMs: number) {
    this.#viewTimeoutMs = viewTimeoutMs;
  }

  /** Assumes that the next request is as large as the open ones are on average. */
  get hasRoom(): boolean {
    return this.#openRequests === 0 || this.#openBytes + this.#openBytes / this.#openRequests <= this.#window;
  }

  /** How many calls may share the next request. With many clients, even one full request from each is too much. */
  get callsMax(): number {
    if (!this.#wasLate) return Number.POSITIVE_INFINITY;
    const roomBytes = this.#window - this.#openBytes - FIXED_BYTES.request;
    return Math.max(WINDOW.callsMin, Math.floor(roomBytes / FIXED_BYTES.operation));
  }

  /** The lower latency of two round trips in a row, so that one stall doesn't count. At first, it is 0. */
  get expectedMs(): number {
    return this.#expectedMs;
  }

  /** Later, give the result to `answered` or `failed`. */
  sent(operations: readonly string[], nowMs: number): SentRequest {
    const bytes = bytesOfRequest(operations) + this.#answerBytes;
    this.#forgetUnused(nowMs);
    this.#openBytes += bytes;
    this.#openRequests += 1;
    const known = { earlierLatencyMs: this.#latestMs, othersBytes: this.#othersBytes, view: this.#view };
    return { atMs: nowMs, bytes, openBytes: this.#openBytes, ...known };
  }

  answered(request: SentRequest, outcome: PacedOutcome, nowMs: number): void {
    const { results, view } = outcome;
    const latencyMs = nowMs - request.atMs;
    if (2 * this.#openBytes >= this.#window) this.#usedAtMs = nowMs;
    if (view !== null && view > this.#view) this.#view = view;
    this.#adjustHalvings(request, nowMs);
    this.#noteLoad(request, outcome, nowMs);
    // The share counts this request as still open.
    const shareBytes = this.#shareBytes(request, outcome);
    this.#release(request);
    this.#latestMs = latencyMs;
    this.#leastMs = Math.min(this.#leastMs, latencyMs);
    const headroom = (LATE.factor * this.#leastMs + LATE.ms) / latencyMs;
    this.#wasLate ||= headroom < 1;
    this.#expectedMs = Math.min(latencyMs, request.earlierLatencyMs);
    this.#answerBytes = Math.max(bytesOfAnswer(results), Math.floor(this.#answerBytes / 2));

    const grownBytes = Math.max(this.#window, SHARE.growth * request.openBytes);
    this.#window = Math.max(Math.min(shareBytes, grownBytes), this.#timelyBytes(request, latencyMs, headroom));
    // A client with 64 short requests uses little of a large share, but this answer alone justifies its window.
    if (this.#window <= Math.min(shareBytes, SHARE.growth * request.openBytes)) this.#usedAtMs = nowMs;
  }

  /** The client has stopped resending the request. */
  failed(request: SentRequest): void {
    this.#release(request);
  }

  /** The window at which answers would just be timely. At worst, the latency grows as fast as the open bytes. */
  #timelyBytes({ bytes, openBytes, earlierLatencyMs }: SentRequest, latencyMs: number, headroom: number): number {
    if (headroom < 1) return headroom * openBytes;
    // The first answers can't be compared with any other, so they could hide a backlog.
    if (earlierLatencyMs === 0 && latencyMs > LATE.ms) return this.#window;
    const wasFull = openBytes + bytes > this.#window;
    // This latency doesn't show yet what all clients have added since the request was sent. So the window uses the
    // headroom over two round trips. If it used all of it in one, the clients together would overshoot.
    const growth = Math.min(2, Math.sqrt(headroom));
    return Math.max(this.#window, growth * openBytes) + (wasFull ? WINDOW.stepBytes : 0);
  }

  /**
   * Beyond the equal share, all clients grow by the same factor until the room is full. If each took all the room that
   * is free, they would overfill it together.
   */
  #shareBytes(request: SentRequest, { load, ordered }: PacedOutcome): number {
    const roomBytes = SHARE.totalBytes / 2 ** this.#halvings.count;
    const equalPart = 1 / Math.max(this.#clients.now, this.#clients.before);
    // Replicas count only the requests that they order, so the load says nothing about the fast reads of others.
    if (load === null || !ordered) return equalPart * roomBytes;
    // What the others have got during one round trip is about what they have open.
    const othersBytes = Math.max(0, load.othersBytes - request.othersBytes);
    const ownBytes = Math.max(request.openBytes, this.#openBytes);
    return Math.max(equalPart, ownBytes / (ownBytes + othersBytes)) * roomBytes;
  }

  /** If a client's requests are in adjacent batches, only the first of them shows how many others came before. */
  #noteLoad({ atMs }: SentRequest, { load, ordered }: PacedOutcome, nowMs: number): void {
    if (atMs >= this.#clients.sinceMs) this.#clients = { now: 0, before: this.#clients.now, sinceMs: nowMs };
    this.#clients.now = Math.max(this.#clients.now, load?.clients ?? SHARE.unknownClients);
    if (load !== null && ordered) this.#othersBytes = load.othersBytes;
  }

  /** Takes at most one step in a round trip. */
  #adjustHalvings({ atMs, view }: SentRequest, nowMs: number): void {
    if (atMs < this.#halvings.atMs) return;
    const timeouts = (nowMs - atMs) / this.#viewTimeoutMs;
    const { count } = this.#halvings;
    const timeoutsMax = this.#view > view ? SHARE.timeoutsMax.inLaterView : SHARE.timeoutsMax.inSameView;
    if (timeouts > timeoutsMax && count < SHARE.halvingsMax) this.#halvings = { count: count + 1, atMs: nowMs };
    if (timeouts < SHARE.timeoutsToDouble && count > 0) this.#halvings = { count: count - 1, atMs: nowMs };
  }

  #forgetUnused(nowMs: number): void {
    const halvings = Math.floor((nowMs - this.#usedAtMs) / (WINDOW.unusedMs + this.#latestMs));
    if (halvings < 1) return;
    this.#usedAtMs = nowMs;
    this.#window = Math.max(WINDOW.firstBytes, this.#window / 2 ** halvings);
    this.#wasLate = false;
  }

  #release({ bytes }: SentRequest): void {
    this.#openBytes -= bytes;
    this.#openRequests -= 1;
  }
}
