import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { manualPage } from "@bft/basics/manual";
import type { AnyCluster } from "@bft/cluster/folder/cluster";
import { submitToTry } from "@bft/cluster/folder/examples";
import { RIVALS_MAX } from "@bft/replica";
import { folderCommand } from "../command-line/command.ts";
import { durationFlag, listArg, switchFlag } from "../command-line/flags.ts";
import { running } from "../running/running.ts";
import { submitToClassic } from "../submit/classic.ts";
import { InputLines } from "../submit/input.ts";
import { submitToNodes } from "../submit/nodes.ts";
import { refuseUnfitRace } from "../submit/race.ts";
import { submitAsRace, submitToReplicas } from "../submit/replicas.ts";
import { targetOf } from "../submit/target.ts";

const CONVERT = "iconv -f latin1 -t utf-8 operations.txt | bft submit -";

export default folderCommand({
  summary: "submit operations to the cluster and print the results",
  description: [
    "Several operations in one command form one request: the cluster executes them in order and atomically, so no other operation runs between them. Nodes (bft up --node) get them one by one.",
    "With -, the operations come from standard input, one per line, and each line is a separate request. The requests are executed in order. If one of them is not answered in time, the command stops and reports how many were executed.",
    "With --race, each operation is a request of a separate client, and all leave at the same time. A primary that lies with equivocate or collude plays them against each other. The results have the order of the arguments. Nodes and single-shot protocols have no --race.",
    "In PBFT, a result is accepted as soon as f+1 replicas report it, or a quorum if the cluster has fast reads. Clients of Multi-Paxos and Raft trust the leader. If a replica lies, the command also says whom it deceived, and why the lie failed or worked.",
    "The replicas agree on any text. If the service does not know the operation, they agree on its refusal.",
    "With --json, one object per request: {operations, results: [{ok, value}], seq, ordered, view, client, timestamp, agreed, disagreed, silent, latencyMs}. view is the view, ballot or term in which the agreeing replicas answered, or null if their replies differ too much to tell. In a one-file protocol, such as Tendermint, they answer in the view after the decision. With --read, a request that was ordered also has whyOrdered: {kind: reads-are-ordered} if the cluster has no fast reads, or {kind: no-quorum, needed, matching, differing, silent} with the replicas' answers to the fast read. The result of a scan that has reached its limit also has mayBeCut: true. Once a command has seen a fork, each object also has fork: {seq, replicas, differs, areCorrect, seenAtMs}. If a request is not answered in time, the output ends with {error: {code, message, faults, explanation}}, where faults names all faults that are in effect, and explanation is the output of bft explain --json or null.",
    "Exit codes: 0 if the service accepted every operation; 1 if it refused one, or if a request was not answered in time.",
    `For a single-shot protocol, such as phase-king, give the inputs of the replicas. The command runs a new instance, and prints its messages, outputs and verdict. The exit code is 1 if a property is violated, and 2 without a verdict. ${manualPage("single-shot")} describes the JSON.`,
  ],
  examples: [
    'bft submit "set x 1"',
    'bft submit "get x" --quiet',
    'bft submit "set x 1" "set y 2"',
    'bft submit --race "cas seat free Alice" "cas seat free Bob" # two clients want the same seat',
    "bft submit - < operations.txt",
    'bft submit "1 0 1 0" # for a single-shot protocol: the input of each replica',
  ],
  args: { operation: listArg('an operation, such as "set x 1"') },
  flags: {
    timeout: durationFlag(
      "how long to wait for an answer (default: 10s; longer with a long --view-timeout, if many replicas share a core, or while view changes advance past faulty leaders)",
    ),
    read: switchFlag(
      "for operations that only read: if the cluster was started with --reads fast, it answers without ordering them",
      { char: "r" },
    ),
    race: switchFlag(`send 2 to ${RIVALS_MAX} operations at the same time, each from its own client`, { exclusive: ["read"] }),
    quiet: switchFlag("print only the results, one per line", { char: "q" }),
  },
  async run({ args, flags, openAny, output }) {
    const operations = [args.operation].flat();
    await refuseUnusable(operations, openAny);
    const target = targetOf(await openAny());
    if (flags.race) refuseUnfitRace(target, operations);

    const input = operations.length === 1 && operations[0] === "-" ? new InputLines(process.stdin) : null;
    const stream = {
      requestsUntil: (stop: AbortSignal) => input?.requestsUntil(stop) ?? [operations],
      timeoutMs: flags.timeout ?? running(target.cluster).answerTimeoutMs,
      onFailover: flags.timeout === undefined ? (why: string) => output.hint(why) : undefined,
      readOnly: flags.read,
    };
    if (target.kind === "nodes") return submitToNodes(running(target.cluster), stream, input, flags.quiet, output);
    if (target.kind === "single-shot")
      return submitToClassic(target.cluster, target.classic, stream.requestsUntil(new AbortController().signal), flags, output);
    const submit = flags.race ? submitAsRace : submitToReplicas;
    return submit(target.cluster, { operations, input, stream, quiet: flags.quiet }, output);
  },
});

async function refuseUnusable(operations: readonly string[], openAny: () => Promise<AnyCluster>): Promise<void> {
  if (operations.some((operation) => operation.trim() === "")) {
    const target = await openAny().then(targetOf, () => null);
    const example = target?.kind === "single-shot" ? submitToTry(target.cluster) : `${bft`submit`} "set x 1"`;
    throw misuse(`an operation must not be empty; try: ${example}`);
  }
  // Node.js replaces bytes that are not UTF-8 by this character.
  if (operations.some((operation) => operation.includes("\ufffd")))
    throw misuse(`the operation is not UTF-8 where it shows \ufffd; set the terminal to UTF-8, or convert the text: ${CONVERT}`);
}
