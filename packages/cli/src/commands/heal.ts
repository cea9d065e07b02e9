import { concluded, healLines } from "../faults/link-faults.ts";
import { anyClusterCommand } from "../running/command.ts";

export default anyClusterCommand({
  summary: "remove all partitions and link faults",
  description: [
    "Messages that a link was holding back leave at once.",
    "With --json: {told, notTold: [{replica, state}], done}.",
    "Exit codes: 0 if all faults are removed; 1 if a paused or busy replica keeps its faults (done is false).",
  ],
  examples: ["bft heal"],
  async run({ cluster, output }) {
    const result = await cluster.cause({ kind: "heal" });
    output.answer(result, healLines(result));
    return concluded(output, result, cluster, true);
  },
});
