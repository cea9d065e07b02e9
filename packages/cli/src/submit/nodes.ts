import { misuse } from "@bft/cluster/base/errors";
import { printable, shorten, timeSpan } from "@bft/cluster/base/text";
import { askNodes, type NodeCluster } from "@bft/nodes";
import type { Output } from "../command-line/output.js";
import { warnOfExcess } from "../faults/warning.js";
import { span } from "../terminal/line.js";

const OPERATION_BYTES_MAX = 1 << 20;
const SHOWN_MAX = 300;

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
): Promise<NodeOutcome> {
  if (Buffer.byteLength(operation) > OPERATION_BYTES_MAX) throw misuse("an operation for nodes can have at most 1 MB");
  const beganMs = performance.now();
  const { ok, result, valueRead, height, replica } = await askNodes(dir, "submit", { operation, withinMs, awaitsReplica });
  const where = { seq: height, replica, latencyMs: performance.now() - beganMs };
  if (valueRead !== undefined) return { operations: [operation], results: [{ ok, value: valueRead }], ...where, isRead: true };
  return { operations: [operation], results: [{ ok, value: result || (ok ? "ok" : "refused") }], ...where };
}

export function receiptText({ operations, results: [{ ok, value }], seq, isRead, replica, latencyMs }: NodeOutcome): string {
  const result = ok || value === "refused" ? (value ?? "(no value)") : `refused: ${value}`;
  const where = isRead ? `has read it at height ${seq}` : `has it in block ${seq}`;
  return `${shorten(operations[0], SHOWN_MAX)} → ${printable(result)}; replica ${replica} ${where}, after ${timeSpan(latencyMs)}`;
}

type Requests = AsyncIterable<readonly string[]> | Iterable<readonly string[]>;
type Options = Readonly<{ timeoutMs: number; read: boolean; quiet: boolean }>;

/** `bft submit` for nodes. Each operation is a request of its own. Returns the exit code. */
export async function submitToNodes(cluster: NodeCluster, requests: Requests, options: Options, output: Output): Promise<number> {
  if (options.read) throw misuse("--read works only for bft's own replicas; bft status --json shows where to ask a node");
  let areAccepted = true;
  try {
    for await (const operations of requests)
      for (const operation of operations) {
        const outcome = await submitToNode(cluster, operation, options.timeoutMs);
        const [{ ok, value }] = outcome.results;
        areAccepted &&= ok;
        output.object(outcome);
        if (options.quiet) output.values([value ?? ""]);
        else output.lines([[span(receiptText(outcome), ok ? "plain" : "warn")]]);
      }
  } finally {
    if (!options.quiet) await warnOfExcess(cluster, output);
  }
  return areAccepted ? 0 : 1;
}
