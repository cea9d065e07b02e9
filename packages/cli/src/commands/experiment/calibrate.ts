import { refuseUnlessOwn } from "@bft/basics/own-files";
import { command } from "../../command-line/command.ts";
import { fileFlag } from "../../command-line/flags.ts";
import { calibrate } from "../../experiment/calibrate.ts";

const USUAL_FILE = "./costs.json";
const OWN_COSTS = /^\{\n {2}"machine": ".*, Node v[\d.]+",\n {2}"costs": \{/;

export default command({
  summary: "measure what signatures, messages and operations cost on this host",
  description: [
    "An experiment with these costs predicts how bft itself would perform here. Without them, experiments use fixed costs, which give everybody the same results.",
    "The command measures a temporary cluster for about 20 seconds. Close other programs first, because they make everything look more expensive.",
    "With --json: {file, machine, costs}, in microseconds.",
    "Exit codes: 0 for success; 1 if the cluster could not be measured; 130 if you interrupted the command.",
  ],
  examples: ["bft experiment calibrate # then write in your experiment: costs: ./costs.json"],
  flags: { output: fileFlag(`where to save the costs (default: ${USUAL_FILE})`) },
  run({ flags, ...context }) {
    if (flags.output === undefined) refuseUnlessOwn(USUAL_FILE, OWN_COSTS, "name another file with --output");
    return calibrate(flags.output ?? USUAL_FILE, context);
  },
});
