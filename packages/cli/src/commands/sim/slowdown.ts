import { asMisuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { truthy } from "@bft/core";
import { DEFAULT_PROTOCOL, requireLog, titleOf } from "@bft/core/protocols";
import { CLIENT_BEHAVIOURS } from "@bft/lies";
import { usableCores } from "@bft/replica";
import { type AttackOptions, attackOf, type Culprit, culpritsOf, writeTranscript } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { command } from "../../command-line/command.ts";
import { faultsFlag, numberFlag, protocolFlag, textFlag } from "../../command-line/flags.ts";
import { outputWidth } from "../../command-line/output.ts";
import { behaviourNamed } from "../../faults/simulated-lies.ts";
import { outFlag } from "../../sim/flags.ts";
import { ProgressLine } from "../../sim/lines.ts";
import { ResultsFolder } from "../../sim/results.ts";
import { isFinding, isWorse, type Measured, runAttacks } from "../../slowdown/attacks.ts";
import { closingLines, costText, type Worst, worstLines } from "../../slowdown/lines.ts";

export default command({
  summary: "measure how much one liar or one client can slow a correct client",
  description: [
    `Each seed is one attack on a simulated cluster with the settings of bft up and a good network. The attack runs twice: once with the lie, and once with a silent replica or client instead. The factor compares the longest wait of a correct client, or the time in which a restarted replica catches up (${manualPage("explore")}).`,
    "The command shows the worst attack of a liar and the worst of a client, and saves both runs of each as transcripts.",
    "With --json: {protocol, from, seeds, done, interrupted, limit, findings, worst: [{culprit, seed, behaviour, liar, absent, load, delayMs, of, wait: {ms, isOpen}, control, factor, deposes, lies, violation, repeat, replay}]}.",
    "Exit codes: 0 if nothing was found; 1 if a factor reaches --limit, a client deposes a correct leader, or a rule is broken; 2 for a usage error, or if nobody ever lied; 130 if you interrupted it before it found anything.",
  ],
  examples: [
    "bft sim slowdown # attack PBFT a hundred times",
    "bft sim slowdown --protocol ./mine.js # attack your own protocol",
    "bft sim slowdown --protocol hotstuff --behaviour tell-few --seeds 20 # only clients that send requests to some replicas",
  ],
  flags: {
    protocol: protocolFlag("pbft (default), multipaxos, raft, hotstuff, tendermint, bullshark, mysticeti, or your own module"),
    f: faultsFlag("1"),
    behaviour: textFlag(
      "use only this lie of a replica or a client: a name from bft byzantine --list, or a file",
      "<name|./file.js>",
    ),
    seeds: numberFlag("number of attacks", 1, 1_000_000, { default: 100 }),
    from: numberFlag("first seed", 0, 3_000_000_000, { default: 1, helpValue: "<seed>" }),
    limit: numberFlag("the factor that counts as large", 2, 1_000_000, { default: 10 }),
    jobs: numberFlag("number of attacks to run in parallel (default: one per core)", 1, 256),
    out: outFlag,
  },
  async run({ flags, output, signals }) {
    const { protocol = DEFAULT_PROTOCOL, f: faults = 1, behaviour, from, seeds, limit, jobs = usableCores() } = flags;
    const options = { protocol, faults, behaviour };
    allowCustomModules();
    asMisuse(() => requireLog(protocol));
    const culprits = asMisuse(() => culpritsOf(options));
    if (behaviour !== undefined && !CLIENT_BEHAVIOURS.some(({ name }) => name === behaviour)) behaviourNamed(protocol, behaviour);
    asMisuse(() => attackOf(from, options));
    const folder = new ResultsFolder(flags.out);
    const { first: stop } = signals();
    const line = new ProgressLine(!output.json);
    const worstOf = new Map<Culprit, Measured>();
    const tally = { done: 0, findings: 0, lies: 0 };
    function onMeasured(measured: Measured): void {
      const { attack, slowdown } = measured;
      const before = worstOf.get(attack.culprit);
      if (before === undefined || isWorse(measured, before, limit)) worstOf.set(attack.culprit, measured);
      tally.done += 1;
      tally.findings += isFinding(slowdown, limit) ? 1 : 0;
      tally.lies += slowdown.lies;
      line.update(() => `${tally.done} of ${counted(seeds, "attack")} · ${counted(tally.findings, "finding")}`);
    }
    await runAttacks({ options, from, seeds, jobs, stop, onMeasured }).finally(() => line.clear());

    const { done, findings } = tally;
    const worst = truthy(culprits.map((culprit) => worstOf.get(culprit))).map((each) => saved(each, options, folder));
    const [interrupted, isEmpty, columns] = [done < seeds, tally.lies === 0, outputWidth(100)];
    const hasLiars = behaviour !== undefined || culprits.includes("liar");
    const noLiars = hasLiars ? null : `${titleOf(protocol)} tolerates no liar, so only clients attack.`;
    output.answer({ protocol, from, seeds, done, interrupted, limit, findings, worst: worst.map(summaryOf) }, [
      ...worst.flatMap((each) => worstLines(each, limit, columns)),
      ...closingLines({ done, seeds, findings, limit, isEmpty, noLiars }, columns),
    ]);
    if (findings > 0) return 1;
    if (interrupted) return 130;
    return isEmpty ? 2 : 0;
  },
});

function saved({ attack, slowdown }: Measured, { protocol, faults, behaviour }: AttackOptions, folder: ResultsFolder): Worst {
  const { seed, culprit } = attack;
  const { violation } = slowdown;
  const write = (name: string, isControl: boolean) => {
    const purpose = `seed ${seed}${isControl ? `, the run with a silent ${culprit}` : ""}: ${costText(attack, slowdown)}`;
    const violated = violation?.inControl === isControl ? violation.checker : null;
    return folder.write(
      name,
      writeTranscript({ purpose, plan: isControl ? attack.control : attack.plan, violated, trace: null }),
    );
  };
  const [lying, silent] = [write(`${culprit}.txt`, false), write(`silent-${culprit}.txt`, true)];
  const flags = truthy([
    protocol !== DEFAULT_PROTOCOL && `--protocol ${shellWord(protocol)}`,
    faults !== 1 && `--f ${faults}`,
    behaviour !== undefined && `--behaviour ${shellWord(behaviour)}`,
    `--from ${seed} --seeds 1`,
  ]);
  const replay = bft`sim replay ${violation?.inControl ? silent : lying} --events`.typed();
  return { attack, slowdown, repeat: `${bft`sim slowdown`} ${flags.join(" ")}`, replay };
}

function summaryOf({ attack: { plan: _plan, control: _control, ...attack }, slowdown, ...commands }: Worst) {
  return { ...attack, ...slowdown, ...commands };
}
