import { anyClusterCommand } from "../command-line/command.js";
import { replicasArg } from "../command-line/flags.js";
import { actingOn, pause } from "../faults/faults.js";

export default anyClusterCommand({
  summary: "freeze a replica without killing it (SIGSTOP)",
  description: [
    "To the other replicas, a paused replica looks extremely slow. To let it continue, use bft resume.",
    'With --json: {replica, did: "paused"}.',
  ],
  examples: ["bft pause 2"],
  args: { replica: replicasArg },
  run: actingOn(pause, "paused", "resume", ({ process }) => process === "running"),
});
