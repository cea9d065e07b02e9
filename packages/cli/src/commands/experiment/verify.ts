import { command } from "../../command-line/command.ts";
import { numberFlag, requiredArg } from "../../command-line/flags.ts";
import { jobsFlag } from "../../experiment/pool.ts";
import { verifyExperiment } from "../../experiment/run.ts";

export default command({
  summary: "repeat some runs of an experiment, and compare the results",
  description: [
    "For reviewers of a paper: the command repeats a random sample of the runs in runs.csv. Each of them must give exactly the same row.",
    "With --json: {folder, repeated, different: [{saved, repeated}]}.",
    "Exit codes: 0 if all rows are the same; 1 if one differs; 2 if nothing could be compared.",
  ],
  examples: ["bft experiment verify geo", "bft experiment verify geo --runs 50"],
  args: { folder: requiredArg("folder with the results") },
  flags: {
    runs: numberFlag("how many runs to repeat", 1, 100_000, { default: 5 }),
    jobs: jobsFlag,
  },
  givesVerdict: true,
  run: ({ args, flags, ...context }) => verifyExperiment(args.folder, flags, context),
});
