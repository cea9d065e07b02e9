import { reasonOf } from "@bft/basics/cli-error";
import { getOrCreate, type TraceEvent } from "@bft/core";
import { type LoggedProgress, loggedProgress, type TraceSummary } from "@bft/replica";
import { type Cluster, isHere } from "../folder/cluster.ts";

/** A killed process loses the events of about 0.1 s. On a busy host, that can be several times as much. */
const LOST_MS_MAX = 2_000;

/**
 * A replica that doesn't run can't say how far it has got. But its log can, and a trace that ends before the log might
 * hide a fork. A killed replica always loses its last events, though. So its trace still counts as whole if the others
 * have executed the missing batches within a moment, and its log has the same batches as they.
 * Call `observe` with the whole trace first.
 */
export class LogEnds {
  /** By sequence number, the first execution. */
  readonly #executions = new Map<number, Readonly<{ at: number; digests: Set<string> }>>();

  observe(event: TraceEvent): void {
    if (event.kind !== "executed") return;
    getOrCreate(this.#executions, event.seq, () => ({ at: event.at, digests: new Set<string>() })).digests.add(event.digest);
  }

  /** Why the trace of this stopped replica is not whole, or null. */
  gapOf(cluster: Cluster, { replica, lastExecuted }: Pick<TraceSummary, "replica" | "lastExecuted">): string | null {
    if (!isHere(cluster, replica)) return null;
    try {
      const log = loggedProgress(cluster, replica);
      if (log === null || this.isWhole(lastExecuted, log)) return null;
      return `the trace of replica ${replica} ends at ${lastExecuted}, but its log goes on to ${log.lastExecuted}`;
    } catch (error) {
      return `the trace of replica ${replica} cannot be compared with its log, because ${reasonOf(error)}`;
    }
  }

  isWhole(traced: number, { lastExecuted, slots, isClosed }: LoggedProgress): boolean {
    if (lastExecuted <= traced) return true;
    if (isClosed) return false;
    const differs = slots.some(({ seq, digest, executed }) => {
      const known = this.#executions.get(seq)?.digests;
      return seq > traced && executed && digest !== null && known !== undefined && !known.has(digest);
    });
    const times = [...this.#executions].flatMap(([seq, { at }]) => (seq > traced && seq <= lastExecuted ? at : []));
    return !differs && (times.at(-1) ?? 0) - (times[0] ?? 0) <= LOST_MS_MAX;
  }
}
