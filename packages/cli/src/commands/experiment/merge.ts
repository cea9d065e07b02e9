import { Args } from "@oclif/core";
import { BftCommand, example } from "../../command-line/base-command.js";
import { Output } from "../../command-line/output.js";
import { mergeExperiment } from "../../experiment/run.js";

export default class ExperimentMerge extends BftCommand {
  static override summary = "put the shards of an experiment together";
  static override description = [
    "All shards can write to the same folder. If they ran on machines with separate disks, copy their folders to one machine, and name them all; the first one gets the results.",
    "The files are the same, byte for byte, however the work was divided.",
    "With --json: see bft experiment run.",
    "Exit codes: 0 for success; 1 if runs are missing; 2 for a usage error.",
  ].join("\n\n");
  static override examples = ["bft experiment merge geo", "bft experiment merge geo from-host-2/geo from-host-3/geo"].map(
    example,
  );
  static override strict = false;
  static override args = { folder: Args.string({ required: true, description: "one or more folders with results" }) };

  async run(): Promise<void> {
    const { argv, flags } = await this.parse(ExperimentMerge);
    this.exit(await mergeExperiment(argv as string[], this.config.root, new Output(flags.json)));
  }
}
