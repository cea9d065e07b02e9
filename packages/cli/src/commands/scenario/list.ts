import { command } from "../../command-line/command.js";
import { scenarioColumns } from "../../scenario/command.js";
import { scenarioListJson, scenarioListLines } from "../../scenario/lines.js";
import { shippedScenarios } from "../../scenario/load.js";

export default command({
  summary: "list the scenarios that come with bft",
  description: [
    "Each scenario is a short YAML file. docs/scenarios.md explains how to write your own. One more, double-sign, is only for --node (docs/nodes.md).",
    "With --json: {scenarios: [{name, about, question, faults, service, protocols}]}.",
  ],
  examples: ["bft scenario list"],
  givesVerdict: true,
  async run({ output }) {
    const scenarios = await shippedScenarios();
    output.answer(scenarioListJson(scenarios), scenarioListLines(scenarios, scenarioColumns()));
  },
});
