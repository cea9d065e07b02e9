import { prefixed } from "@bft/cluster/base/text";
import type { Restarted, RunningCluster } from "@bft/cluster/running/interface";
import { replicasArg } from "../command-line/flags.js";
import type { Output } from "../command-line/output.js";
import { replicasIn } from "../faults/roles.js";
import { warnOfExcess } from "../faults/warning.js";
import { anyClusterCommand } from "../running/command.js";
import { replayNotes } from "../running/start-report.js";
import { span } from "../terminal/line.js";

export default anyClusterCommand({
  summary: "start a replica, or restart it if it is running",
  description: [
    "The command returns when the replica answers. The replica continues with the data on its disk. For a node (bft up --node), the command waits until it has caught up.",
    "A restart ends a pause and a lie. It also ends the faults of the replica's outgoing links, but not of its incoming ones: after bft partition 0, a restarted replica 0 can send but not receive. A node keeps all its link faults (docs/link-faults.md).",
    'With --json: {replica, did: "started" | "restarted", pid, recovers}. If the replica has to fetch its state from the others, the field "recovers" gives the reason; otherwise it is null.',
  ],
  examples: ["bft restart 0", "bft restart 0,1", "bft restart all # one after the other"],
  args: { replica: replicasArg },
  async run({ args, cluster, output }) {
    for (const replica of await replicasIn(args.replica, cluster)) {
      const started = await cluster.cause({ kind: "restart", replicas: [replica] }, { onReplay: replayNotes(output) });
      for (const each of started) report(each, cluster, output);
    }
    await warnOfExcess(cluster, output);
  },
});

function report({ replica, pid, recovers, wasRunning }: Restarted, { facts }: RunningCluster, output: Output): void {
  const did = wasRunning ? "restarted" : "started";
  const hasCaughtUp = facts.hasNodes && recovers === null;
  const why = hasCaughtUp ? span("; it has caught up") : span(prefixed("; it has to recover: ", recovers), "warn");
  output.answer({ replica, did, pid, recovers }, [[span(`${did} replica ${replica} (process ${pid})`), why]]);
}
