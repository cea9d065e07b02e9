import { NoQuorumError } from "@bft/replica";
import type { Cluster } from "../cluster/cluster.js";
import { noteUnauthenticated } from "../cluster/unauthenticated.js";
import { folderCommand } from "../command-line/command.js";
import { misuse } from "../command-line/errors.js";
import { durationFlag, listArg, switchFlag } from "../command-line/flags.js";
import type { Output } from "../command-line/output.js";
import { explainUnanswered } from "../explain/explain.js";
import { shortLines } from "../explain/lines.js";
import { refuseMistyped } from "../submit/mistyped.js";
import { outcomeLines, requestsOf, submitAll, submittedText, tooFewWarning } from "../submit/submit.js";

export default folderCommand({
  summary: "submit operations to the cluster and print the results",
  description: [
    "Several operations in one command form one request: the cluster executes them in order, with nothing in between.",
    "With -, the operations come from standard input, one per line, and each line is a separate request. The requests are executed in order. If one of them is not answered in time, the command stops and reports how many were executed.",
    "In PBFT, a result is accepted as soon as f+1 replicas report it. Clients of Multi-Paxos and Raft trust the leader.",
    "With --json, one object per request: {operations, results: [{ok, value}], seq, ordered, view, client, timestamp, agreed, disagreed, silent, latencyMs}. If a request is not answered in time, the output ends with {error: {code, message, explanation}}, where explanation is the output of bft explain --json or null.",
    "Exit codes: 0 if the service accepted every operation; 1 if it refused one, or if a request was not answered in time.",
  ],
  examples: [
    'bft submit "set x 1"',
    'bft submit "get x" --quiet',
    'bft submit "set x 1" "set y 2"',
    "bft submit - < operations.txt",
  ],
  args: { operation: listArg('an operation, such as "set x 1"') },
  flags: {
    timeout: durationFlag("how long to wait for an answer", "10s"),
    read: switchFlag(
      "for operations that only read: if the cluster was started with --reads fast, it answers without ordering them",
      { char: "r" },
    ),
    quiet: switchFlag("print only the results, one per line", { char: "q" }),
  },
  async run({ args, flags, open, output }) {
    const operations = [args.operation].flat();
    const fromInput = operations.length === 1 && operations[0] === "-";
    if (!fromInput && operations.some((operation) => operation.trim() === ""))
      throw misuse('an operation must not be empty; try: bft submit "set x 1"');
    // Node.js replaces bytes that are not UTF-8 by this character.
    if (operations.some((operation) => operation.includes("\ufffd")))
      throw misuse("the operation contains \ufffd, so a part of it was not UTF-8; to submit it as it is, use: bft submit -");
    const cluster = await open();
    if (!fromInput) refuseMistyped(cluster, operations);
    if (!flags.quiet) noteUnauthenticated(output, cluster.config);
    const warning = tooFewWarning(cluster);
    // Show the warning only to people, who would otherwise wonder why the command waits.
    if (process.stderr.isTTY) output.warn(warning);
    const requestsUntil = (stop: AbortSignal) => (fromInput ? requestsOf(process.stdin, stop) : [operations]);
    let first = true;
    const options = { timeoutMs: flags.timeout, readOnly: flags.read };
    const interrupt = () => {
      output.warn("stopped waiting; what was already sent might still be executed; see: bft explain");
      // Die by the signal instead of exiting. Otherwise, Ctrl-C would not end a shell loop that runs this command.
      process.kill(process.pid, "SIGINT");
    };
    process.once("SIGINT", interrupt);
    const { accepted, failure, ...counts } = await submitAll(cluster.dir, requestsUntil, options, (outcome) => {
      output.object(outcome);
      if (flags.quiet) output.values(outcome.results.map(({ value }) => value ?? ""));
      else output.lines([...(first ? [] : [[]]), ...outcomeLines(outcome, cluster.config.protocol)]);
      first = false;
    });
    process.off("SIGINT", interrupt);
    if (failure === null) return accepted ? 0 : 1;
    if (fromInput) output.warn(submittedText(counts));
    await explainFailure(failure, cluster, output);
    return 1;
  },
});

async function explainFailure(error: unknown, cluster: Cluster, output: Output): Promise<void> {
  if (!(error instanceof NoQuorumError)) throw error;
  const { code, what, request } = error;
  const explanation = request === null ? null : await explainUnanswered(cluster, request);
  const message = explanation?.advice ? `${what}; try: ${explanation.advice}` : error.message;
  output.object({ error: { code, message, explanation } });
  if (!output.json) {
    output.note(`error: ${message}`);
    for (const line of explanation === null ? [] : shortLines(explanation)) output.note(`  ${line}`);
  }
}
