import { sum } from "../../base/collections.js";
import { utf8Length } from "../../base/wire/text.js";
import type { Outcome } from "./client-types.js";

// A request that waits in the cluster causes more work, because its client resends it and the replicas relay it. A call
// that waits in its client costs nothing. So a client limits the bytes in its unanswered requests to a window, and
// keeps the window just large enough that the cluster has work (docs/adr/0200-overload.md).
//
// The window follows the latency, as in delay-based congestion control for TCP. It grows while answers take about as
// long as usual. If all answers are late, either a queue has formed or the links have become slower. To find out which,
// the client halves its window in each round trip, for as long as that lowers the latency. If answers are still late:
// - If the latency has jumped, and the requests wait behind only a few batches, the cause is a slow link or a dead
//   replica. The latency then counts as the usual one, and the window grows again.
// - Otherwise, other clients might cause the queue. The client sends one request at a time until the latency settles.
//
// Only confirmed answers count, so a liar can lower the window only by really delaying the cluster. One request can
// always be open, so the window can't help if there are too many clients.

/** Besides its text, a request or an operation costs the replicas about as much as this many bytes of text. */
const FIXED_BYTES = { request: 4 << 10, operation: 256 } as const;

const WINDOW = {
  /** Room for four short requests. */
  firstBytes: 20 << 10,
  /** The least growth in a round trip with timely answers. */
  stepBytes: 1 << 10,
  /** An unused window halves in this time, because other clients might have taken its room. */
  unusedMs: 2_000,
  /** With fewer calls, most of a request's cost would be its fixed cost. */
  callsMin: 32,
} as const;

/** An answer is late if it takes longer than the usual latency times a factor, plus `ms`. */
const LATE = {
  /** Well below the time after which a client resends a request. */
  ms: 200,
  /** Even without a backlog, a request can wait for one round of the leader's pipeline. */
  factor: 2.25,
  /** The cluster is *crowded* if it has executed more batches than this while a request waited. */
  pipelineBatches: 6,
  crowdedFactor: 1.4,
} as const;

/** Ratios of a latency to that of the round trip before. Growing windows can only double a latency. */
const CHANGE = { fallen: 0.8, sudden: 3 } as const;

/**
 * Other clients keep a queue just short enough for their own answers to be timely. If this client accepted that queue
 * as usual, it would lengthen the queue, the others would accept that, and so on. Such a queue grows gradually.
 * So after a gradual rise, the client sends one request at a time: for `roundTrips` if the cluster is crowded and the
 * answers are only slightly late, and for `roundTripsAgain` if it has already raised its usual latency.
 */
const DOUBT = { headroomMin: 0.5, roundTrips: 16, roundTripsAgain: 64 } as const;

/** An answer, and the bytes that were open when its request was sent. */
type Answer = Readonly<{ seq: number | null; latencyMs: number; openBytes: number }>;

/** What a `Pace` knew when a request was sent. */
export interface SentRequest {
  readonly atMs: number;
  readonly bytes: number;
  /** Includes this request. */
  readonly openBytes: number;
  readonly latest: Answer | null;
}

type Sample = Readonly<{ latencyMs: number; isCrowded: boolean }>;

/** A window, and the latency that it had. */
type Earlier = Readonly<{ window: number; latencyMs: number }>;

/** A time in which all answers are late. */
interface Delay {
  /** Only a request that was sent after this time shows what the latest step has achieved. */
  stepAtMs: number;
  readonly isSudden: boolean;
  /** From before the window was last halved. */
  before: Earlier | null;
  /** The answers to the requests that were sent one at a time. */
  readonly alone: Sample[];
}

/** Decides how many requests a client may have unanswered. Times are milliseconds of any steady clock. */
export class Pace {
  #window: number = WINDOW.firstBytes;
  #usedAtMs = 0;
  #openBytes = 0;
  #openRequests = 0;
  #usualMs = Number.POSITIVE_INFINITY;
  #leastMs = Number.POSITIVE_INFINITY;
  #delay: Delay | null = null;
  /** True until the window has caused late answers. */
  #isStarting = true;
  #wasLowered = false;
  #latest: Answer | null = null;
  #expectedMs = 0;
  /** A short request can have a long answer. So each request also counts the size of the recent answers. */
  #answerBytes = 0;

  /** Assumes that the next request is as large as the open ones are on average. */
  get hasRoom(): boolean {
    return this.#openRequests === 0 || this.#openBytes + this.#openBytes / this.#openRequests <= this.#window;
  }

  /** How many calls may share the next request. With many clients, even one full request from each is too much. */
  get callsMax(): number {
    if (!this.#wasLowered) return Number.POSITIVE_INFINITY;
    const roomBytes = this.#window - this.#openBytes - FIXED_BYTES.request;
    return Math.max(WINDOW.callsMin, Math.floor(roomBytes / FIXED_BYTES.operation));
  }

  /** The lower latency of two round trips in a row, so that one stall doesn't count. At first, it is 0. */
  get expectedMs(): number {
    return this.#expectedMs;
  }

  /** Later, give the result to `answered` or `failed`. */
  sent(operations: readonly string[], nowMs: number): SentRequest {
    const operationBytes = sum(operations, (operation) => FIXED_BYTES.operation + utf8Length(operation));
    const bytes = FIXED_BYTES.request + operationBytes + this.#answerBytes;
    this.#forgetUnused(nowMs);
    this.#openBytes += bytes;
    this.#openRequests += 1;
    return { atMs: nowMs, bytes, openBytes: this.#openBytes, latest: this.#latest };
  }

  answered(request: SentRequest, outcome: Pick<Outcome, "results" | "seq" | "ordered">, nowMs: number): void {
    // The number in the answer to a fast read says nothing about the progress of the cluster.
    const seq = outcome.ordered ? outcome.seq : null;
    const batches = seq === null ? 0 : seq - (request.latest?.seq ?? seq);
    const latencyMs = nowMs - request.atMs;
    const sample = { latencyMs, isCrowded: batches > LATE.pipelineBatches };
    if (2 * this.#openBytes >= this.#window) this.#usedAtMs = nowMs;
    this.#release(request);
    this.#latest = { seq, latencyMs, openBytes: request.openBytes };
    const answerBytes = sum(outcome.results, ({ value }) => value?.length ?? 0);
    this.#answerBytes = Math.max(answerBytes, Math.floor(this.#answerBytes / 2));
    this.#expectedMs = Math.min(latencyMs, request.latest?.latencyMs ?? 0);
    this.#lowerUsual(sample);
    if (this.#headroom(sample) >= 1) this.#onTimely(request, sample);
    else this.#onLate(request, sample, nowMs);
  }

  /** The client has stopped resending the request. That says nothing about the load. */
  failed(request: SentRequest): void {
    this.#release(request);
  }

  /** True if the usual latency is well above the lowest that this client has seen. */
  get #isRaised(): boolean {
    return this.#usualMs > this.#leastMs + LATE.ms;
  }

  #lowerUsual({ latencyMs, isCrowded }: Sample): void {
    // On slow links, a request can be lucky and just catch a round. That must not make all others count as late.
    const isLuck = this.#isRaised && !isCrowded && LATE.factor * latencyMs > this.#usualMs;
    if (!isLuck) this.#usualMs = Math.min(this.#usualMs, latencyMs);
    this.#leastMs = Math.min(this.#leastMs, latencyMs);
  }

  #forgetUnused(nowMs: number): void {
    const halvings = Math.floor((nowMs - this.#usedAtMs) / (WINDOW.unusedMs + (this.#latest?.latencyMs ?? 0)));
    if (halvings < 1) return;
    this.#usedAtMs = nowMs;
    this.#window = Math.max(WINDOW.firstBytes, this.#window / 2 ** halvings);
    this.#delay = null;
    this.#isStarting = true;
    this.#wasLowered = false;
  }

  #release({ bytes }: SentRequest): void {
    this.#openBytes -= bytes;
    this.#openRequests -= 1;
  }

  /** How many times as long the answer could have taken without being late. */
  #headroom({ latencyMs, isCrowded }: Sample): number {
    const factor = isCrowded ? LATE.crowdedFactor : LATE.factor;
    return (factor * this.#usualMs + LATE.ms) / latencyMs;
  }

  /** At worst, the latency grows as fast as the open bytes. The window at most doubles in a round trip. */
  #onTimely({ bytes, openBytes, latest }: SentRequest, sample: Sample): void {
    this.#delay = null;
    // The first answers can't be compared with any other, so they could hide a backlog.
    if (latest === null && sample.latencyMs > LATE.ms) return;
    const showsNoQueue = !sample.isCrowded && sample.latencyMs <= LATE.factor * this.#usualMs;
    const growth = this.#isStarting && showsNoQueue ? 2 : Math.min(2, this.#headroom(sample));
    const wasFull = openBytes + bytes > this.#window;
    this.#window = Math.max(this.#window, growth * openBytes) + (wasFull ? WINDOW.stepBytes : 0);
  }

  #onLate(request: SentRequest, sample: Sample, nowMs: number): void {
    const { latencyMs, isCrowded } = sample;
    // One late round trip proves no backlog: a leader might have crashed.
    this.#delay ??= { stepAtMs: nowMs, isSudden: isSudden(request, latencyMs), before: null, alone: [] };
    const delay = this.#delay;
    if (request.atMs < delay.stepAtMs) return;
    delay.stepAtMs = nowMs;
    this.#isStarting = false;
    this.#wasLowered = true;
    const { before } = delay;
    if (before !== null && this.#window === 0) return this.#onLateAlone(sample, delay, before);
    if (before === null || hasFallen(before.latencyMs, latencyMs)) {
      delay.before = { window: this.#window, latencyMs };
      this.#window = Math.min(this.#window, this.#openBytes + request.bytes) / 2;
    } else if (delay.isSudden && !isCrowded) this.#accept(latencyMs, before);
    else this.#window = 0;
  }

  #onLateAlone(sample: Sample, { alone, isSudden }: Delay, before: Earlier): void {
    const previous = alone.at(-1);
    alone.push(sample);
    // Other clients lower their windows at about the same time. While their queue drains, it must not count as usual.
    if (previous === undefined || hasFallen(previous.latencyMs, sample.latencyMs)) return;
    const isSlightlyLate = alone.some((each) => each.isCrowded && this.#headroom(each) >= DOUBT.headroomMin);
    const roundTrips = this.#isRaised ? DOUBT.roundTripsAgain : DOUBT.roundTrips;
    const isInDoubt = !isSudden && (isSlightlyLate || this.#isRaised);
    if (isInDoubt && alone.length < roundTrips) return;
    this.#accept(Math.min(...alone.map(({ latencyMs }) => latencyMs)), before);
  }

  /** Makes this latency the usual one, and undoes a step that has gained nothing. */
  #accept(latencyMs: number, before: Earlier): void {
    this.#usualMs = Math.min(latencyMs, before.latencyMs);
    this.#delay = null;
    this.#isStarting = true;
    if (!hasFallen(before.latencyMs, latencyMs)) this.#window = before.window;
  }
}

/** True if the latency has jumped, and the client's own requests don't explain that. */
function isSudden({ latest, openBytes }: SentRequest, latencyMs: number): boolean {
  if (latest === null) return false;
  const explainedMs = latest.latencyMs * Math.max(1, openBytes / latest.openBytes);
  return latencyMs >= CHANGE.sudden * explainedMs;
}

function hasFallen(fromMs: number, toMs: number): boolean {
  return toMs < CHANGE.fallen * fromMs;
}
