import { replicasArg } from "../command-line/flags.js";
import { actingOn } from "../faults/acting-on.js";
import { anyClusterCommand } from "../running/command.js";

export default anyClusterCommand({
  summary: "kill a replica immediately, as if it had crashed (SIGKILL)",
  description: [
    "The others continue if enough of them are up. bft restart brings the replica back. If it runs on another machine, systemd, Docker or Kubernetes starts it again there.",
    'With --json: {replica, did: "killed"}.',
  ],
  examples: ["bft kill 0", "bft kill 0,1", "bft kill primary # whichever replica leads now"],
  args: { replica: replicasArg },
  run: actingOn(
    (replicas) => ({ kind: "kill", replicas }),
    "killed",
    "restart",
    ({ process }) => process !== "down",
  ),
});
