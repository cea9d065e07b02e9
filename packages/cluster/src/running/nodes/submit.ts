import { misuse } from "@bft/basics/cli-error";
import { askNodes, type NodeCluster } from "@bft/nodes";

const OPERATION_BYTES_MAX = 1 << 20;
/** One node's acknowledgement. `seq` is the height of the block. */
export interface NodeOutcome {
  readonly operations: readonly [string];
  readonly results: readonly [{ readonly ok: boolean; readonly value: string | null }];
  readonly seq: number;
  /** Set for a read, which is in no block. `seq` is then the height that it has seen. */
  readonly isRead?: true;
  readonly replica: number;
  readonly latencyMs: number;
}

/** @param awaitsReplica makes it wait even while all replicas are down */
export async function submitToNode(
  { dir }: NodeCluster,
  operation: string,
  withinMs: number,
  awaitsReplica = false,
  to?: number,
): Promise<NodeOutcome> {
  if (Buffer.byteLength(operation) > OPERATION_BYTES_MAX) throw misuse("an operation for nodes can have at most 1 MB");
  const beganMs = performance.now();
  const { ok, result, valueRead, height, replica } = await askNodes(dir, "submit", { operation, withinMs, awaitsReplica, to });
  const where = { seq: height, replica, latencyMs: performance.now() - beganMs };
  if (valueRead !== undefined) return { operations: [operation], results: [{ ok, value: valueRead }], ...where, isRead: true };
  return { operations: [operation], results: [{ ok, value: result || (ok ? "ok" : "refused") }], ...where };
}
