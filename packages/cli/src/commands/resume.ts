import { anyClusterCommand } from "../command-line/command.js";
import { replicasArg } from "../command-line/flags.js";
import { actingOn, resume } from "../faults/faults.js";

export default anyClusterCommand({
  summary: "let a paused replica continue (SIGCONT)",
  description: ['With --json: {replica, did: "resumed"}.'],
  examples: ["bft resume 2"],
  args: { replica: replicasArg },
  run: actingOn(resume, "resumed", null, ({ process }) => process === "paused"),
});
