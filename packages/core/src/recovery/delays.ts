import { clamp } from "../collections.js";
import type { SeqNum } from "../ids.js";
import type { Checkpointing, Mark } from "./replica.js";

// On slow links, a message that seems lost is often still on its way. So replicas wait for as long as batches usually take before they
// resend anything. They measure time in status intervals, because the core has no clock.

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
  const reported = Math.max(0, ...[...r.heard.values()].map(({ lastExecuted }) => lastExecuted)) as SeqNum;
  r.reports.marks = [{ used, executed: r.lastExecuted, reported }, ...marks].slice(0, INTERVALS_MAX);
}

/** Resending waits one interval longer than the fastest recent batch took. Slower batches might have lost messages. */
export function intervalsToWait({ reports: { delays }, config }: Checkpointing): number {
  const most = Math.min(INTERVALS_MAX, Math.floor(config.viewChangeTimeoutMs / config.statusIntervalMs / 2));
  return delays.length === 0 ? 1 : clamp(1 + Math.min(...delays), 1, most);
}

/** The progress `intervalsToWait` intervals ago. Older messages are no longer on their way. */
export function settled(r: Checkpointing): Mark {
  const nothing = { used: 0 as SeqNum, executed: 0 as SeqNum, reported: 0 as SeqNum };
  return r.reports.marks[intervalsToWait(r) - 1] ?? nothing;
}
