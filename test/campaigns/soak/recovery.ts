import { setTimeout } from "node:timers/promises";
import type { ReplicaStatus } from "@bft/replica";
import type { Lab } from "../../support/lab.ts";

/** Maximum time for a replica to recover after the end of a fault. */
const RECOVERY_MS = 120_000;
const POLL_MS = 100;

/**
 * Waits until every replica is up, votes again, and has executed everything that any replica had executed at the time of the
 * call.
 * @returns how many milliseconds that took
 * @throws Error if it takes too long. The message names the replicas that have not recovered.
 */
export async function untilRecovered(lab: Lab, replicas: number, stop: AbortSignal, mostMs = RECOVERY_MS): Promise<number> {
  const began = performance.now();
  const waited = () => performance.now() - began;
  const ids = Array.from({ length: replicas }, (_, id) => id);
  let target = 0;
  for (let first = true; ; first = false) {
    const statuses = await Promise.all(ids.map((id) => lab.status(id, POLL_MS * 10).catch(() => null)));
    if (first) target = Math.max(...statuses.map((status) => status?.machine.lastExecuted ?? 0));
    const missing = statuses.flatMap((status, id) => whyNotRecovered(status, target)?.replace("it", `replica ${id}`) ?? []);
    if (missing.length === 0 || stop.aborted) return waited();
    if (waited() > mostMs) throw new Error(`${mostMs / 1000} s after the end of the fault, ${missing.join(", and ")}`);
    await setTimeout(POLL_MS);
  }
}

function whyNotRecovered(status: ReplicaStatus | null, target: number): string | null {
  if (status === null) return "it does not answer";
  const { abstaining, transfer, lastExecuted } = status.machine;
  if (lastExecuted < target) return `it has executed ${lastExecuted} of ${target}`;
  if (abstaining !== null) return "it lost its records and has not joined again";
  if (transfer !== null) return `it still fetches the state at ${transfer.seq}`;
  // A replica that left the view on its own also counts as recovered. It follows the others, and votes again in the next view.
  return null;
}
