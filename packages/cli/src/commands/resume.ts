import { replicasArg } from "../command-line/flags.ts";
import { actingOn } from "../faults/acting-on.ts";
import { anyClusterCommand } from "../running/command.ts";

export default anyClusterCommand({
  summary: "let a paused replica continue (SIGCONT)",
  description: ['With --json: {replica, did: "resumed"}.'],
  examples: ["bft resume 2"],
  args: { replica: replicasArg },
  run: actingOn(
    (replicas) => ({ kind: "resume", replicas }),
    "resumed",
    null,
    ({ process }) => process === "paused",
  ),
});
