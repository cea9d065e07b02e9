import { ClusterError } from "@bft/basics/errors";
import { printable, shorten, timeSpan } from "@bft/basics/format";
import { faultsText } from "@bft/cluster/model/fault-list";
import type { NodeOutcome, RequestStream, RunningCluster } from "@bft/cluster/running/interface";
import type { Output } from "../command-line/output.ts";
import { faultsNow, warnOfExcess } from "../faults/warning.ts";
import { span } from "../terminal/line.ts";
import { onInterrupt } from "./failure.ts";
import type { InputLines } from "./input.ts";

const SHOWN_MAX = 300;

export function receiptText({ operations, results: [{ ok, value }], seq, isRead, replica, latencyMs }: NodeOutcome): string {
  const result = ok || value === "refused" ? (value ?? "(no value)") : `refused: ${value}`;
  const where = isRead ? `has read it at height ${seq}` : `has it in block ${seq}`;
  return `${shorten(operations[0], SHOWN_MAX)} → ${printable(result)}; replica ${replica} ${where}, after ${timeSpan(latencyMs)}`;
}

/** What `bft submit` prints for nodes. Returns the exit code. */
export async function submitToNodes(
  nodes: RunningCluster<NodeOutcome>,
  stream: RequestStream,
  input: InputLines | null,
  isQuiet: boolean,
  output: Output,
) {
  const stopListening = onInterrupt(() => output.warn(input && `stopped waiting; ${input.progressText()}`));
  const { accepted, failure, unanswered } = await nodes.submitAll(stream, (outcome) => {
    const [{ ok, value }] = outcome.results;
    output.warn(input?.answered(outcome.results) ?? null);
    output.object(outcome);
    if (isQuiet) output.values([value ?? ""]);
    else output.lines([[span(receiptText(outcome), ok ? "plain" : "warn")]]);
  });
  stopListening();
  if (failure !== null) output.warn(input?.progressText(unanswered) ?? null);
  if (failure instanceof ClusterError && failure.code !== "not-running") output.warn(faultsText(await faultsNow(nodes)));
  if (!isQuiet) await warnOfExcess(nodes, output);
  if (failure !== null) throw input?.named(failure) ?? failure;
  return accepted ? 0 : 1;
}
