import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { titleOf } from "@bft/core/protocols";
import { isProgram } from "@bft/testing/user-code/custom-code";
import { command } from "../command-line/command.ts";
import { switchFlag, textFlag } from "../command-line/flags.ts";
import { EXIT_CODES, interrupted, playFlags, playScenario, requestFor, scenarioArg } from "../scenario/command.ts";
import { compareJson, compareLines, shortCompareLines } from "../scenario/compare-lines.ts";
import { entryLines, introLines, premiseLines, scenarioExitCode, stageLines, withoutLiesLines } from "../scenario/lines.ts";
import type { Line } from "../terminal/line.ts";

export default command({
  summary: "run a scenario on PBFT, Multi-Paxos and Raft, and compare the results",
  description: [
    "Each protocol runs the same steps, with the same liar, on its own temporary cluster. A table then shows what the clients were told and whether the correct replicas agree. Your own cluster is not affected.",
    'With --json: {scenario, withoutLies, place: "real" | "sim", compared: [{protocol, verdict, agreement, linearizable, why, liars, answered, requests, told: [{client, operations, results, ...}], ...}]}.',
    EXIT_CODES,
  ],
  examples: [
    "bft compare equivocating-primary # a lying primary breaks Multi-Paxos and Raft, but not PBFT",
    "bft compare equivocating-primary --honest # the same steps without the lie, for comparison",
    "bft compare ./mine.yaml --sim # run your own scenario in the simulator",
    'bft compare equivocating-primary --protocol "python3 replica.py" # add the program that you wrote for bft grade',
  ],
  args: { scenario: scenarioArg },
  flags: {
    all: switchFlag("also show each step, the causes and the costs"),
    ...playFlags,
    protocol: textFlag(
      "also run this protocol; if it is a program in another language, all protocols run in the simulator",
      "<name|./file.js|command>",
    ),
  },
  givesVerdict: true,
  async run({ args, flags, ...context }) {
    const needsSim = flags.sim || (flags.protocol !== undefined && isProgram(flags.protocol));
    const request = await requestFor(args.scenario, { ...flags, sim: needsSim }, context, flags.protocol);
    const { scenario, sim, columns } = request;
    const { output } = context;
    const note = (lines: readonly Line[]) => {
      for (const line of lines) output.note(...line);
    };
    const showsSteps = flags.all || output.json;
    output.lines(flags.all ? introLines({ ...scenario, question: null }, columns) : premiseLines(scenario, columns));
    if (request.withoutLies) output.lines(withoutLiesLines(columns));
    const outcomes = await playScenario({
      ...request,
      protocol: null,
      onStage: (stage) => (showsSteps ? note(stageLines(stage)) : output.progress(`running ${titleOf(stage.protocol)}`)),
      onEntry: (entry) => note(showsSteps ? entryLines({ ...entry, say: null }, columns) : []),
    });
    if (outcomes === null) return interrupted(output);
    const more = [bft`compare`.typed(), ...context.oclif.argv.map(shellWord), "--all"].join(" ");
    const lines = flags.all
      ? compareLines(outcomes, sim ? flags.seed : null, columns)
      : shortCompareLines(outcomes, columns, more);
    output.answer(compareJson(outcomes, sim ? "sim" : "real"), lines);
    return scenarioExitCode(outcomes);
  },
});
