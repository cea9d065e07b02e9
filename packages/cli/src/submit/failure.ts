import { explainUnanswered } from "@bft/cluster/explain/explain";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { faultsText } from "@bft/cluster/model/fault-list";
import { NoQuorumError } from "@bft/replica";
import type { Output } from "../command-line/output.ts";
import { shortLines } from "../explain/lines.ts";
import { faultsNow } from "../faults/warning.ts";
import { running } from "../running/running.ts";

/** Says why a request has no answer. Throws any other error again. */
export async function explainFailure(error: unknown, cluster: Cluster, output: Output): Promise<void> {
  if (!(error instanceof NoQuorumError)) throw error;
  const { code, what, request } = error;
  const [explanation, faults] = await Promise.all([request && explainUnanswered(cluster, request), faultsNow(running(cluster))]);
  const message = explanation?.advice ? `${what}; try: ${explanation.advice}` : error.message;
  output.object({ error: { code, message, faults, explanation } });
  if (!output.json) {
    output.note(`error: ${message}`);
    for (const line of explanation === null ? [] : shortLines(explanation)) output.note(`  ${line}`);
    if (faults.some((fault) => !message.includes(fault))) output.note(`  ${faultsText(faults)}`);
  }
}

/** Lets Ctrl-C say some last words. The returned function undoes that. */
export function onInterrupt(lastWords: () => void): () => void {
  const interrupt = () => {
    lastWords();
    // Die by the signal instead of exiting. Otherwise, Ctrl-C would not end a shell loop that runs this command.
    process.kill(process.pid, "SIGINT");
  };
  process.once("SIGINT", interrupt);
  return () => void process.off("SIGINT", interrupt);
}
