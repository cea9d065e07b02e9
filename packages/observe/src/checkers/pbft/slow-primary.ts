import { range, requestText, viewName } from "@bft/core";
import { type Checker, checkerOf, finding } from "../checker.ts";
import type { Knowledge } from "../knowledge.ts";

/** A backup judges its primary after this many requests. Each view change can double the number. */
const REQUESTS_JUDGED = 16;

/** Backups replace a primary that is slow but not busy, even if no request times out (docs/start/guarantees.md). */
export function slowPrimary(knowledge: Knowledge): Checker {
  const { timing, replicas } = knowledge.facts;
  if (timing === null) return checkerOf("slow-primary", {});
  const correct = range(replicas).filter((id) => !knowledge.lies(id));
  const invoked = new Map<string, number>();
  const executedBy = new Map<number, number>();
  const viewChanges = new Map<number, number>();
  let highest = 0;
  let lastExecutionAt = 0;
  /** How many requests in a row have waited in this view while the primary had nothing else to do. */
  let late = 0;
  let largestBatch = 0;
  let lateView = 0;

  return checkerOf("slow-primary", {
    invoked: (event) => void invoked.set(requestText(event), event.at),
    "view-change-started": ({ replica }) => void viewChanges.set(replica, (viewChanges.get(replica) ?? 0) + 1),
    "state-installed"() {
      // This replica was behind, so it doesn't blame the primary.
      late = 0;
    },
    executed({ at, replica, seq, view, requests }) {
      executedBy.set(replica, seq);
      if (seq <= highest) return null;
      highest = seq;
      if (requests.length === 0) return null;
      const idleSince = lastExecutionAt;
      lastExecutionAt = at;
      const isLate = requests.every((request) => {
        const asked = invoked.get(requestText(request)) ?? Number.POSITIVE_INFINITY;
        return at - timing.batchMs > Math.max(idleSince, asked + timing.clientRetryMs) + 3 * timing.statusIntervalMs;
      });
      const allFollow = correct.every((id) => (executedBy.get(id) ?? 0) >= seq - 1);
      if (!isLate || !allFollow || view !== lateView) late = 0;
      lateView = view;
      if (!isLate) return null;
      late += requests.length;
      largestBatch = Math.max(largestBatch, requests.length);
      // The limit includes `largestBatch`, because a backup judges only whole batches.
      if (late <= 2 * (REQUESTS_JUDGED * 2 ** Math.max(0, ...viewChanges.values()) + largestBatch)) return null;
      const did = `is still the primary of view ${viewName(view)}, although the last ${late} requests waited for it while it had nothing else to do`;
      return { ...finding(knowledge.primaryOf(view), did, seq), replicas: [] };
    },
  });
}
