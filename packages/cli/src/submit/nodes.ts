import { misuse } from "@bft/basics/cli-error";
import { ClusterError } from "@bft/basics/errors";
import { printable, shorten, timeSpan } from "@bft/cluster/base/text";
import { faultsText } from "@bft/cluster/model/fault-list";
import { type NodeOutcome, submitToNode } from "@bft/cluster/running/nodes/submit";
import type { NodeCluster } from "@bft/nodes";
import type { Output } from "../command-line/output.js";
import { faultsNow, warnOfExcess } from "../faults/warning.js";
import { running } from "../running/running.js";
import { span } from "../terminal/line.js";

const SHOWN_MAX = 300;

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
  } catch (error) {
    if (error instanceof ClusterError && error.code !== "not-running") output.warn(faultsText(await faultsNow(running(cluster))));
    throw error;
  } finally {
    if (!options.quiet) await warnOfExcess(running(cluster), output);
  }
  return areAccepted ? 0 : 1;
}
