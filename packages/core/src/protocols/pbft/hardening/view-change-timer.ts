import { clamp, sum } from "../../../base/collections.ts";
import type { SeqNum } from "../../../base/ids.ts";
import { utf8Length } from "../../../base/wire/text.ts";
import type { Batch } from "../../../runtime/replication/batch.ts";
import { requestKey } from "../../../runtime/replication/request-pool.ts";
import type { BatchOutcome } from "../../../runtime/replication/requests.ts";
import { viewReasonText } from "../../../runtime/trace/view-reasons.ts";
import type { Slot } from "../log.ts";
import type { ReplicaState, ViewChangeTimer } from "../state.ts";

/**
 * Four rules decide when a backup gives up on its primary (docs/start/guarantees.md):
 * 1. The timer (§4.4) runs while requests wait, and none of them is executed.
 *    In a view change, it runs from a quorum of view-changes until the new-view (§4.5.2).
 * 2. The limit (not in the paper): a backup starts a view change once any request has waited for `TIMEOUTS_MAX`
 *    timeouts. Otherwise, a lying primary could starve a request: it would execute a lying client's older requests one
 *    by one, and each would restart the timer.
 * 3. The pace (from Aardvark, NSDI '09): a backup replaces a primary that proposes each request just before the
 *    timer fires.
 * 4. Fairness (from Aardvark too): a backup replaces a primary that leaves a request out of a batch with room for it.
 *    Otherwise, a lying primary could use the whole limit for each request, and a client's backlog would crawl.
 */

export const VIEW_CHANGE_TIMER = "view-change";

/** Without this limit, a cluster could stand still for many minutes after a long outage. */
const DOUBLINGS_MAX = 6;
const SLOW_PRIMARIES_MAX = 10;
/** The timeout halves after this many calm status intervals in a view. */
const CALM_INTERVALS = 8;
/** The limit of rule 2. A lower limit could blame a correct primary for a long queue. */
const TIMEOUTS_MAX = 4;
/** Rule 4 allows this share of the timeout for a request's way to the primary, and the pre-prepare's way back. */
const ROUND_TRIP_SHARE = 0.5;
const REQUESTS_JUDGED = 16;
const LATE_SHARE = 0.75;

/**
 * §4.5.2: each view change doubles the timeout.
 * The first one does not, because its cause is usually a crash, not a slow link.
 */
function timeoutMs({ config, viewTimer }: ReplicaState): number {
  return config.viewChangeTimeoutMs * 2 ** clamp(viewTimer.failedViews - 1, 0, DOUBLINGS_MAX);
}

/**
 * Rule 1. As in §4.4, the timer starts again when a request that waits here is executed. Requests reach the replicas in
 * different orders, so a busy primary can serve this replica's oldest request last. Rule 2 limits that wait.
 */
export function adjustTimer(r: ReplicaState): void {
  if (!isBehind(r)) r.viewTimer.wasUpToDate = true;
  const wanted = waitsFor(r);
  const hasProgress = r.inView && r.pool.removed > r.viewTimer.removedAtStart;
  const runsOn = r.viewTimer.timedIn === r.view && !hasProgress;
  if (wanted === r.viewTimer.timedFor && (wanted === null || runsOn)) return;
  r.viewTimer.timedFor = wanted;
  r.viewTimer.timedIn = r.view;
  r.viewTimer.removedAtStart = r.pool.removed;
  if (wanted === null) r.emit({ kind: "cancel-timer", timer: VIEW_CHANGE_TIMER });
  else r.emit({ kind: "start-timer", timer: VIEW_CHANGE_TIMER, delayMs: timeoutMs(r) });
}

/**
 * With MACs, the primary's timer runs, too.
 * Replicas then cannot prove to others that a batch committed (docs/design/messages.md#macs).
 * So just f+1 correct replicas might be left waiting for a request.
 * A view change needs them all, even if one is the primary.
 */
function waitsFor(r: ReplicaState): ViewChangeTimer["timedFor"] {
  if (r.standing !== "voting") return null;
  if (r.inView) return r.isPrimary && !r.config.macs ? null : r.pool.oldest();
  // A view-change for a later view counts, too, because its sender has also left the old view.
  return r.viewChanges.size >= r.system.quorum ? `new-view ${r.view}` : null;
}

/** Returns the reason to start a view change, or null. */
export function onViewChangeTimer(r: ReplicaState): string | null {
  const waitedFor = r.viewTimer.timedFor;
  r.viewTimer.timedFor = null;
  r.forgetExecuted();
  if (waitedFor === null || (r.inView && waitsFor(r) !== waitedFor)) return null;
  if (!r.inView) return viewReasonText({ kind: "no-new-view", replica: r.primary, ms: timeoutMs(r) });
  // A replica that is behind does not blame the primary: the request might have been executed long ago.
  // Rule 2 still applies.
  if (isBehind(r)) return null;
  return viewReasonText({ kind: "request-late", request: waitedFor, ms: timeoutMs(r) });
}

/** Rules 2 to 4. Returns the reason to start a view change, or null. */
export function onInterval(r: ReplicaState): string | null {
  const { viewTimer } = r;
  // These rules skip an interval only if this replica was behind for all of it.
  // Otherwise, a lying primary could escape blame by making this replica fall behind at the end of each interval.
  const counts = viewTimer.wasUpToDate;
  viewTimer.wasUpToDate = !isBehind(r);
  if (!r.inView) return null;
  // An interval is calm if no request waits, or if this view has executed a request.
  // Otherwise, the timeout might still be too short.
  if (r.pool.size === 0 || viewTimer.hasViewWorked) viewTimer.calmIntervals += 1;
  const idle = isIdle(r);
  if (viewTimer.calmIntervals >= CALM_INTERVALS) {
    viewTimer.calmIntervals = 0;
    viewTimer.failedViews = Math.max(0, viewTimer.failedViews - 1);
  }
  if (r.isPrimary || r.standing !== "voting" || !counts) return null;
  r.pool.age(idle);
  r.forgetExecuted();
  return overLimit(r) ?? tooSlow(r) ?? unfair(r);
}

function overLimit(r: ReplicaState): string | null {
  const limitMs = TIMEOUTS_MAX * timeoutMs(r);
  const longest = r.pool.longestWaiting();
  if (longest === null || longest.intervals * r.config.statusIntervalMs < limitMs) return null;
  return viewReasonText({ kind: "request-passed-over", request: longest.key, ms: limitMs });
}

export function lateRequests(r: ReplicaState, batch: Batch): number {
  if (r.isPrimary || r.pool.size === 0) return 0;
  return batch.commands.filter((request) => r.pool.isLate(requestKey(request))).length;
}

/**
 * Rule 3. A request is late if it waited through two status intervals
 * in which the primary had nothing else to do. After a slow primary, the next one is judged on twice as many requests.
 */
function tooSlow(r: ReplicaState): string | null {
  const { viewTimer } = r;
  const { executed, late } = viewTimer;
  if (executed < REQUESTS_JUDGED * 2 ** Math.min(viewTimer.slowPrimaries, SLOW_PRIMARIES_MAX)) return null;
  viewTimer.executed = 0;
  viewTimer.late = 0;
  if (late < LATE_SHARE * executed) {
    viewTimer.slowPrimaries = Math.max(0, viewTimer.slowPrimaries - 1);
    return null;
  }
  // Under a backlog, one pause of a correct primary, such as for its disk, makes all waiting requests late.
  if (!r.pool.hasStalledAgain) return null;
  viewTimer.slowPrimaries += 1;
  return viewReasonText({ kind: "slow-primary", replica: r.primary, late, all: executed });
}

/**
 * Rule 4. Call this after the slot's execution. A correct primary proposes all requests that it has, unless they don't
 * fit. One large request can cut a batch short, but then soon fills a batch itself. So the rule applies only while no
 * batch is half full. Unlike in Aardvark, which counts pre-prepares, the request must have waited for a round trip
 * when the pre-prepare arrived, because a pipeline's pre-prepares can overtake a relayed request.
 *
 * A lying primary could propose many batches at once, and then let them commit one by one. So a pre-prepare is also
 * judged as if it had arrived only when a correct primary's pipeline had room for it. But a backup that has missed some
 * commits sees the same. That backup soon executes the request too, so this blame lapses if the request is executed.
 */
export function noteLeftOut(r: ReplicaState, { seq, proposedIn }: Slot, batch: Batch, { requests }: BatchOutcome): void {
  const { config, viewTimer, pool } = r;
  if (r.isPrimary || pool.size === 0) return;
  const next = r.log.peek((seq + config.pipelineDepth) as SeqNum);
  if (next?.proposedIn) next.proposedIn = { ...next.proposedIn, hadRoomIn: pool.intervals };
  if (proposedIn?.view !== r.view) return;
  if (isHalfFull(r, batch, requests)) viewTimer.halfFullIn = pool.intervals;
  const longest = pool.longestLeftOut();
  if (longest === null || r.state.clients.isPast(longest.request)) return;
  const since = Math.max(longest.since, viewTimer.halfFullIn, pool.cutShortIn);
  const hadWaitedIn = (interval: number) => (interval - since - 1) * config.statusIntervalMs >= ROUND_TRIP_SHARE * timeoutMs(r);
  if (hadWaitedIn(proposedIn.interval)) viewTimer.leftOut = requestKey(longest.request);
  else if (hadWaitedIn(proposedIn.hadRoomIn ?? proposedIn.interval)) viewTimer.heldBack = requestKey(longest.request);
}

/** Only the executed requests count, because a lying primary could pad its batches with old ones. */
function isHalfFull({ config }: ReplicaState, batch: Batch, executed: BatchOutcome["requests"]): boolean {
  const operations = executed.flatMap((request) => request.operations);
  const bytes = executed.length === batch.commands.length ? batch.bytes.length : sum(operations, utf8Length);
  return 2 * bytes > config.batchBytesMax || 2 * operations.length > config.batchOperationsMax;
}

function unfair(r: ReplicaState): string | null {
  const { heldBack } = r.viewTimer;
  const leftOut = r.viewTimer.leftOut ?? (heldBack !== null && r.pool.get(heldBack) !== undefined ? heldBack : null);
  if (leftOut === null) return null;
  return viewReasonText({ kind: "request-passed-over", request: leftOut, ms: ROUND_TRIP_SHARE * timeoutMs(r) });
}

/** True if no request was executed since the last call, and none is in progress. A liar's empty batches don't count. */
function isIdle(r: ReplicaState): boolean {
  const { hasWorked } = r.viewTimer;
  r.viewTimer.hasWorked = false;
  const isInProgress = ({ seq, prePrepare, batches }: Slot) =>
    seq > r.lastExecuted &&
    prePrepare !== null &&
    batches.get(prePrepare.message.digest)?.commands.some((request) => !r.state.clients.isPast(request));
  return !hasWorked && !r.log.slots().some(isInProgress);
}

export function noteWork({ viewTimer }: ReplicaState): void {
  viewTimer.hasViewWorked = true;
  viewTimer.hasWorked = true;
}

export function beginTimeout({ viewTimer, pool }: ReplicaState): void {
  viewTimer.calmIntervals = 0;
  viewTimer.hasViewWorked = false;
  viewTimer.executed = 0;
  viewTimer.late = 0;
  viewTimer.leftOut = null;
  viewTimer.heldBack = null;
  pool.clearProposed();
}

function isBehind(r: ReplicaState): boolean {
  return r.catchUp.ahead !== null;
}
