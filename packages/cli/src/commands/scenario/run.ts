import path from "node:path";
import { asMisuse, misuse } from "@bft/basics/cli-error";
import { manualPage } from "@bft/basics/manual";
import { stakesField } from "@bft/core";
import { requireLog } from "@bft/core/protocols";
import { command } from "../../command-line/command.ts";
import {
  fileFlag,
  flagsFor,
  genesisFlags,
  invariantFlag,
  nodeFlags,
  protocolFlag,
  switchFlag,
} from "../../command-line/flags.ts";
import { writeRunPage } from "../../play/page.ts";
import { EXIT_CODES, interrupted, playFlags, playScenario, requestFor, scenarioArg } from "../../scenario/command.ts";
import { entryLines, introLines, outcomeLines, scenarioExitCode, stageLines, withoutLiesLines } from "../../scenario/lines.ts";
import { loadFlags } from "../../scenario/under-load.ts";

export default command({
  summary: "run a scenario, and explain what happens",
  description: [
    "The scenario runs once for each protocol that it names, each time on a new temporary cluster. At the end, the command compares the result with what the scenario expects. Your own cluster is not affected.",
    'With --json: {scenario, outcomes: [{protocol, verdict, unmet: [{requirement, text}], why, entries, requests, liars, violations, agreement, linearizable, ...}]}. A verdict is "held", "failed", "unknown" or "not-run".',
    EXIT_CODES,
  ],
  examples: [
    "bft scenario run equivocating-primary # one lying primary against every protocol, with real processes",
    "bft scenario run fail-stop-bound --protocol raft # run the scenario only on Raft",
    "bft scenario run checkpoints # answers one of the questions in bft scenario list",
    "bft scenario run ./mine.yaml --sim # run your own scenario in the simulator",
    "bft scenario run equivocating-primary --honest # the same steps without the lie, for comparison",
    `bft scenario run double-sign --node cometbft --app "./my-app" # a real validator signs twice (${manualPage("nodes")})`,
  ],
  args: { scenario: scenarioArg },
  flags: {
    protocol: protocolFlag("run only on this protocol"),
    ...playFlags,
    ...loadFlags,
    ...flagsFor("nodes of other systems", { ...nodeFlags, ...genesisFlags, invariant: invariantFlag }),
    page: fileFlag("write a page that shows each run"),
    keep: switchFlag("keep the folders of the temporary clusters", { exclusive: ["sim"] }),
  },
  givesVerdict: true,
  async run({ args, flags, ...context }) {
    const { protocol = null, page = null } = flags;
    const { output } = context;
    if (flags.node !== undefined && (flags.sim || protocol !== null || page !== null))
      throw misuse("--sim, --protocol and --page work only for bft's own replicas; omit them, or --node");
    const request = await requestFor(args.scenario, flags, context);
    if (protocol !== null) asMisuse(() => requireLog(protocol));
    const { scenario, columns } = request;
    const isOne = protocol !== null || scenario.plays.length === 1;
    output.lines(introLines(scenario, columns));
    if (request.withoutLies) output.lines(withoutLiesLines(columns));
    const outcomes = await playScenario({
      ...request,
      protocol,
      onStage: (stage) => output.lines(stageLines(stage)),
      onEntry: (entry) => output.lines(entryLines(entry, columns)),
      onOutcome: async (outcome, stage) => {
        if (page !== null) {
          const { dir, name, ext } = path.parse(page);
          // With several protocols, `run.html` becomes `run-raft.html`.
          const file = isOne ? page : path.join(dir, `${name}-${stage.protocol}${ext}`);
          const { events, violations } = await stage.judge();
          const facts = {
            protocol: stage.protocol,
            replicas: stage.system.replicas,
            faults: stage.system.faults,
            ...stakesField(stage.system),
          };
          const shown = violations.find(({ seq }) => seq !== null) ?? null;
          writeRunPage(file, facts, shown, (observe) => events.forEach(observe));
          output.hint(`written to ${file}; open it in a browser`);
        }
        output.lines(outcomeLines(outcome, columns));
      },
    });
    if (outcomes === null) return interrupted(output);
    output.object({ scenario: scenario.name, outcomes });
    return scenarioExitCode(outcomes);
  },
});
