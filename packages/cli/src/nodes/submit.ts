import { askNodes, type NodeCluster } from "@bft/replica/nodes";
import { misuse } from "../command-line/errors.js";
import type { Output } from "../command-line/output.js";
import { warnOfExcess } from "../faults/warning.js";
import { span } from "../terminal/line.js";
import { timeSpan } from "../terminal/text.js";

const OPERATION_BYTES_MAX = 1 << 20;

/** One node's acknowledgement. `seq` is the height of the block. */
export interface NodeOutcome {
  readonly operations: readonly [string];
  readonly results: readonly [{ readonly ok: boolean; readonly value: string }];
  readonly seq: number;
  readonly replica: number;
  readonly latencyMs: number;
}

export async function submitToNode({ dir }: NodeCluster, operation: string, withinMs: number): Promise<NodeOutcome> {
  if (Buffer.byteLength(operation) > OPERATION_BYTES_MAX) throw misuse("an operation for nodes can have at most 1 MB");
  const beganMs = performance.now();
  const { ok, result, height, replica } = await askNodes(dir, "submit", { operation, withinMs });
  const value = result || (ok ? "ok" : "refused");
  return { operations: [operation], results: [{ ok, value }], seq: height, replica, latencyMs: performance.now() - beganMs };
}

export function receiptText({ operations, results: [{ ok, value }], seq, replica, latencyMs }: NodeOutcome): string {
  const result = ok || value === "refused" ? value : `refused: ${value}`;
  return `${operations[0]} → ${result}; replica ${replica} has it in block ${seq}, after ${timeSpan(latencyMs)}`;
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
        if (options.quiet) output.values([value]);
        else output.lines([[span(receiptText(outcome), ok ? "plain" : "warn")]]);
      }
  } finally {
    if (!options.quiet) await warnOfExcess(cluster, output);
  }
  return areAccepted ? 0 : 1;
}
