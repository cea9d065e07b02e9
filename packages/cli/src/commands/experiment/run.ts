import { command } from "../../command-line/command.ts";
import { requiredArg, switchFlag, textFlag } from "../../command-line/flags.ts";
import { jobsFlag } from "../../experiment/pool.ts";
import { runExperiment } from "../../experiment/run.ts";
import { shardFlag } from "../../experiment/shard.ts";

export default command({
  summary: "measure protocols in simulated clusters of up to 256 replicas",
  description: [
    "The file names protocols, cluster sizes, network, load and faults. The simulator runs the same replica code as bft up in virtual time, and charges for distances, bandwidth, CPU time and disks. Every host gets the same results.",
    "The results are a folder: runs.csv has a row for each run, summary.md the main figures, and each plot is there as SVG and PNG. If you interrupt the command, run it again: it continues where it stopped.",
    "With --live, it then repeats the runs with real processes on this host, and delays their messages as if they were in the regions of the experiment. These results depend on the host. They are in live.csv, and in the same plots.",
    "With --json: {folder, files, runs, withoutAnswers, limits: [{protocol, replicas, highest, half}], unmet: [{requirement, text}]}.",
    "Exit codes: 0 for success; 1 if a run failed; 2 for a usage error, if a protocol has answered no request, or if a fault or a lie had no effect in some run, which tables and plots then omit; 130 if you interrupted the command.",
  ],
  examples: [
    "bft new experiment geo # write an example",
    "bft experiment run geo.yaml",
    "bft experiment run geo.yaml --live # add measured points to the plots; close other programs first",
    "bft experiment run geo.yaml --shard 3/40 # do one of forty equal shares, for example on one of forty hosts",
  ],
  args: { file: requiredArg("the experiment, such as geo.yaml") },
  flags: {
    out: textFlag("folder for the results (default: the name of the experiment)", "<folder>"),
    jobs: jobsFlag,
    shard: shardFlag(),
    live: switchFlag("also measure the clusters of up to 31 replicas with real processes on this host", {
      exclusive: ["shard"],
    }),
  },
  run: ({ args, flags, ...context }) => runExperiment(args.file, flags, context),
});
