import { manualPage } from "@bft/basics/manual";
import { explainIn } from "@bft/cluster/explain/explain";
import { reasonText } from "@bft/cluster/explain/reasons";
import { subjectOf } from "@bft/cluster/explain/subject";
import { clusterCommand } from "../command-line/command.ts";
import { optionalArg } from "../command-line/flags.ts";
import { outputWidth } from "../command-line/output.ts";
import { explainLines } from "../explain/lines.ts";
import { paragraph } from "../terminal/line.ts";

export default clusterCommand({
  summary: "explain the state of a request, and what it is waiting for",
  description: [
    `The output shows the progress at each replica, missing votes, refused messages, and what will happen next. For each rule, it cites the section of the protocol's paper. The command changes nothing. ${manualPage("inspect")} describes the output.`,
    "With --json: {subject, kind, verdict: {text, section}, fate, seq, requests, replicas: [{replica, phase, view, votes, ...}], causes: [{text, section}], faults, refusals, poolDrops: [{replica, count, agoMs, isRecent}], next: [{replicas, inMs, text, section}], advice, chart, ...}.",
    "Exit codes: 0 if the request could be explained, even if it is stuck; 1 if no replica or trace mentions the request.",
  ],
  examples: [
    "bft explain # explain the request that has waited longest",
    "bft explain 12 # a sequence number",
    "bft explain 0:523411 # a request",
    "bft explain view-old # explain why replicas refuse messages, as counted by bft status",
    "bft explain 12 --json",
  ],
  args: {
    subject: optionalArg(
      "a sequence number, such as 12, the id of a request from bft submit, such as 0:523411, or a reason from bft status (default: a fork, or else the request that has waited longest, or else the last sequence number)",
    ),
  },
  readsRecords: true,
  async run({ args, cluster, output }) {
    const meaning = reasonText(cluster.config.protocol, args.subject ?? "");
    if (meaning !== null) return output.answer({ reason: args.subject, text: meaning }, paragraph(meaning, outputWidth(80)));
    const subject = args.subject === undefined ? null : subjectOf(args.subject);
    const explanation = await explainIn(cluster, subject, output.progress);
    output.answer(explanation, explainLines(explanation, outputWidth(80)));
    return explanation.known ? 0 : 1;
  },
});
