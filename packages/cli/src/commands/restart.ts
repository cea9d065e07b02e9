import { prefixed } from "@bft/cluster/base/text";
import { isNodes } from "@bft/cluster/folder/cluster";
import { anyClusterCommand } from "../command-line/command.js";
import { replicasArg } from "../command-line/flags.js";
import { restart } from "../faults/faults.js";
import { replicasIn } from "../faults/roles.js";
import { warnOfExcess } from "../faults/warning.js";
import { replayNotes } from "../running/replicas.js";
import { span } from "../terminal/line.js";

export default anyClusterCommand({
  summary: "start a replica, or restart it if it is running",
  description: [
    "The command returns when the replica answers. The replica continues with the data on its disk. If it was lying or had link faults, the restart ends them. A node (bft up --node) keeps its link faults, and the command waits until it has caught up.",
    'With --json: {replica, did: "started" | "restarted", pid, recovers}. If the replica has to fetch its state from the others, the field "recovers" gives the reason; otherwise it is null.',
  ],
  examples: ["bft restart 0", "bft restart 0,1", "bft restart all # one after the other"],
  args: { replica: replicasArg },
  async run({ args, cluster, output }) {
    for (const replica of await replicasIn(args.replica, cluster)) {
      const { pid, recovers, wasRunning } = await restart(cluster, replica, replayNotes(output));
      const did = wasRunning ? "restarted" : "started";
      const hasCaughtUp = isNodes(cluster) && recovers === null;
      const why = hasCaughtUp ? span("; it has caught up") : span(prefixed("; it has to recover: ", recovers), "warn");
      output.answer({ replica, did, pid, recovers }, [[span(`${did} replica ${replica} (process ${pid})`), why]]);
    }
    await warnOfExcess(cluster, output);
  },
});
