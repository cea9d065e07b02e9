import { command } from "../../command-line/command.ts";
import { requiredArg } from "../../command-line/flags.ts";
import { mergeExperiment } from "../../experiment/run.ts";

export default command({
  summary: "put the shards of an experiment together",
  description: [
    "All shards can write to the same folder. If they ran on hosts with separate disks, copy their folders to one host, and name them all; the first one gets the results.",
    "The files are the same, byte for byte, however the work was divided.",
    "With --json: see bft experiment run.",
    "Exit codes: 0 for success; 1 if runs are missing; 2 for a usage error, if a protocol has answered no request, or if a fault or a lie had no effect in some run, which tables and plots then omit.",
  ],
  examples: ["bft experiment merge geo", "bft experiment merge geo from-host-2/geo from-host-3/geo"],
  strict: false,
  args: { folder: requiredArg("one or more folders with results") },
  run: (context) => mergeExperiment(context.argv, context),
});
