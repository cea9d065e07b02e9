import { CliError, misuse } from "@bft/basics/cli-error";
import { askNodes, type NodeCluster } from "@bft/nodes";
import type { NodeOutcome, RequestOptions, RequestStream } from "../interface.ts";

const OPERATION_BYTES_MAX = 1 << 20;

export class TooLargeForNodes extends CliError {
  constructor() {
    super("misuse", "an operation for nodes can have at most 1 MB", 2);
  }
}

export async function submitToNode({ dir }: NodeCluster, operation: string, options: RequestOptions): Promise<NodeOutcome> {
  const { timeoutMs: withinMs, awaitsReplica = false, replica: to } = options;
  if (Buffer.byteLength(operation) > OPERATION_BYTES_MAX) throw new TooLargeForNodes();
  const beganMs = performance.now();
  const { ok, result, valueRead, height, replica } = await askNodes(dir, "submit", { operation, withinMs, awaitsReplica, to });
  const where = { seq: height, replica, latencyMs: performance.now() - beganMs };
  if (valueRead !== undefined) return { operations: [operation], results: [{ ok, value: valueRead }], ...where, isRead: true };
  return { operations: [operation], results: [{ ok, value: result || (ok ? "ok" : "refused") }], ...where };
}

/** Nodes promise no order among open requests, so each operation waits for the answer to the one before. */
export async function streamToNodes(cluster: NodeCluster, stream: RequestStream, onOutcome: (outcome: NodeOutcome) => unknown) {
  if (stream.readOnly) throw misuse("--read works only for bft's own replicas; bft status --json shows where to ask a node");
  let end = { answered: 0, unanswered: 0, accepted: true, failure: null };
  try {
    for await (const operations of stream.requestsUntil(new AbortController().signal))
      for (const operation of operations) {
        end.unanswered = 1;
        const outcome = await submitToNode(cluster, operation, stream);
        end = { ...end, answered: end.answered + 1, unanswered: 0, accepted: end.accepted && outcome.results[0].ok };
        await onOutcome(outcome);
      }
    return end;
  } catch (failure) {
    return { ...end, ...(failure instanceof TooLargeForNodes && { unanswered: 0 }), failure };
  }
}
