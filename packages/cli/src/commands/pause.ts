import { replicasArg } from "../command-line/flags.ts";
import { actingOn } from "../faults/acting-on.ts";
import { anyClusterCommand } from "../running/command.ts";

export default anyClusterCommand({
  summary: "freeze a replica without killing it (SIGSTOP)",
  description: [
    "To the other replicas, a paused replica looks extremely slow. To let it continue, use bft resume. A restart ends the pause too.",
    'With --json: {replica, did: "paused"}.',
  ],
  examples: ["bft pause 2"],
  args: { replica: replicasArg },
  run: actingOn(
    (replicas) => ({ kind: "pause", replicas }),
    "paused",
    "resume",
    ({ process }) => process === "running",
  ),
});
