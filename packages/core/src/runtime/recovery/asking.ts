import { clamp, range } from "../../base/collections.ts";
import type { ReplicaId, SeqNum } from "../../base/ids.ts";
import type { Checkpointing, Mark } from "./replica.ts";

const TIMEOUT_INTERVALS_MAX = 64;

/**
 * The other replicas, the fastest first.
 * Ties go to the next id after this replica's own, so that not all replicas ask the same one.
 */
export function quickestFirst(r: Checkpointing): readonly ReplicaId[] {
  const { replicas } = r.config;
  const others = range(replicas - 1, r.self + 1).map((id) => (id % replicas) as ReplicaId);
  return others.sort((a, b) => timeoutFor(r, a) - timeoutFor(r, b));
}

export function timeoutFor({ catchUp }: Checkpointing, id: ReplicaId): number {
  return catchUp.timeouts.get(id) ?? 1;
}

export function backOff(r: Checkpointing, id: ReplicaId): void {
  const { timeouts } = r.catchUp;
  const before = timeoutFor(r, id);
  // At the limit, `id` must still fall behind the others. Otherwise, it would be the only one asked from now on.
  if (before >= TIMEOUT_INTERVALS_MAX)
    for (const [each, intervals] of timeouts) timeouts.set(each, Math.min(intervals, TIMEOUT_INTERVALS_MAX - 1));
  timeouts.set(id, Math.min(2 * before, TIMEOUT_INTERVALS_MAX));
}

export function isAwaited({ catchUp: { pull } }: Checkpointing, from: ReplicaId): boolean {
  return pull?.source === from && pull.upTo === null;
}

/** A count of status intervals starts at -1, because the wait begins in the middle of an interval. */
export const NOT_WAITED = -1;

/**
 * Expects the next answer of `id` to take as long as this one.
 * But the expected time at most halves, in case this answer was small.
 */
export function noteDelay(r: Checkpointing, id: ReplicaId, waited: number): void {
  r.catchUp.timeouts.set(id, Math.max(1, waited + 1, Math.floor(timeoutFor(r, id) / 2)));
}

/**
 * A useful answer restarts the wait.
 * So does a late answer from a replica that was asked earlier, because it shows that the link is busy.
 * Only a few late answers count. Otherwise, a liar could stall this replica by sending a little now and then.
 */
export function noteAnswer(r: Checkpointing, from: ReplicaId): void {
  const { pull } = r.catchUp;
  if (pull === null || (pull.source !== from && timeoutFor(r, from) === 1)) return;
  noteDelay(r, from, pull.source === from ? pull.waited : NOT_WAITED);
  pull.waited = NOT_WAITED;
}

/** Call this if `source` has sent a false answer. */
export function giveUpOn(r: Checkpointing, source: ReplicaId): void {
  backOff(r, source);
  r.catchUp.pull = null;
}

// On slow links, a message that seems lost is often still on its way. So before replicas resend anything, they wait for
// as long as a batch usually takes. They count status intervals, because a protocol has no clock.

/** The longest wait before resending, in status intervals. */
const INTERVALS_MAX = 8;
const DELAYS_KEPT = 8;

/** Call this in each status interval. `used` is the highest sequence number in use. */
export function measureDelays(r: Checkpointing, used: SeqNum): void {
  const { marks, delays } = r.reports;
  if (r.lastExecuted > (marks[0]?.executed ?? 0)) {
    const delay = marks.filter((mark) => mark.used >= r.lastExecuted).length;
    r.reports.delays = [delay, ...delays].slice(0, DELAYS_KEPT);
  }
  const reported = Math.max(0, ...[...r.heard.values()].map(({ lastExecuted }) => lastExecuted));
  r.reports.marks = [{ used, executed: r.lastExecuted, reported }, ...marks].slice(0, INTERVALS_MAX);
}

/**
 * The wait before resending: the time of the fastest recent batch, plus one interval.
 * Slower batches might have lost messages.
 */
export function intervalsToWait({ reports: { delays }, config }: Checkpointing): number {
  const most = Math.min(INTERVALS_MAX, Math.floor(config.viewChangeTimeoutMs / config.statusIntervalMs / 2));
  return delays.length === 0 ? 1 : clamp(1 + Math.min(...delays), 1, most);
}

/**
 * This replica's progress as it was `intervalsToWait` intervals ago.
 * Messages from before that time have arrived, or are lost.
 */
export function settled(r: Checkpointing): Mark {
  return r.reports.marks[intervalsToWait(r) - 1] ?? { used: 0, executed: 0, reported: 0 };
}
