import type { SeqNum } from "../ids.js";
import type { Checkpointing, Mark } from "./replica.js";

/**
 * On slow links, a message that seems lost is often still on its way. So replicas measure how long batches take, and wait that long before
 * they resend anything. They measure in status intervals, because the core has no clock.
 */

/** The longest wait before resending, in status intervals. The wait is also limited to half of the view-change timeout. */
const INTERVALS_MAX = 8;
const DELAYS_KEPT = 8;

/**
 * Called each time the status timer fires. Records the progress of all replicas, and how many intervals the latest executed batch took.
 * @param used the highest sequence number that is in use
 */
export function measureDelays(r: Checkpointing, used: SeqNum): void {
  const { marks, delays } = r.reports;
  if (r.lastExecuted > (marks[0]?.executed ?? 0)) {
    const delay = marks.filter((mark) => mark.used >= r.lastExecuted).length;
    r.reports.delays = [delay, ...delays].slice(0, DELAYS_KEPT);
  }
  const reported = Math.max(0, ...[...r.heard.values()].map(({ lastExecuted }) => lastExecuted)) as SeqNum;
  r.reports.marks = [{ used, executed: r.lastExecuted, reported }, ...marks].slice(0, INTERVALS_MAX);
}

/**
 * For how many intervals to wait before messages are sent again: one more than batches usually need, because links can be slow. The
 * shortest of the recent delays counts, because lost messages delay only some batches.
 */
export function intervalsToWait({ reports: { delays }, config }: Checkpointing): number {
  const most = Math.min(INTERVALS_MAX, Math.floor(config.viewChangeTimeoutMs / config.statusIntervalMs / 2));
  return delays.length === 0 ? 1 : Math.max(1, Math.min(1 + Math.min(...delays), most));
}

/** Returns the progress as of `intervalsToWait` intervals ago. Messages from before that time are no longer on their way. */
export function settled(r: Checkpointing): Mark {
  const nothing = { used: 0 as SeqNum, executed: 0 as SeqNum, reported: 0 as SeqNum };
  return r.reports.marks[intervalsToWait(r) - 1] ?? nothing;
}
