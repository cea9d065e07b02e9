import { manualPage } from "@bft/basics/manual";
import { command } from "../../command-line/command.ts";
import { scenarioColumns } from "../../scenario/command.ts";
import { questionListLines, scenarioListJson, scenarioListLines } from "../../scenario/lines.ts";
import { questionScenarios, shippedScenarios } from "../../scenario/load.ts";

export default command({
  summary: "list the scenarios that come with bft, and the questions about PBFT that they answer",
  description: [
    `Each scenario is a short YAML file. ${manualPage("scenarios")} explains how to write your own. One more, double-sign, is only for --node (${manualPage("nodes")}).`,
    "With --json: {scenarios: [{name, about, question, faults, service, protocols}], questions}. The questions have the same fields.",
  ],
  examples: ["bft scenario list"],
  givesVerdict: true,
  async run({ output }) {
    const scenarios = await shippedScenarios();
    const questions = await questionScenarios();
    const columns = scenarioColumns();
    const all = { ...scenarioListJson(scenarios), questions: scenarioListJson(questions).scenarios };
    output.answer(all, [...scenarioListLines(scenarios, columns), [], ...questionListLines(questions, columns)]);
  },
});
