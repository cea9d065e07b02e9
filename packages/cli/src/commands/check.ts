import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import { checkHistoryFile } from "@bft/cluster/check/history-file";
import { SEARCH_MS } from "@bft/cluster/check/limits";
import { isOfClassic } from "@bft/cluster/model/classic";
import { checkInvariant, withInvariant } from "@bft/cluster/running/nodes/invariant";
import { checkExitCode, checkLines, historyLines, nodesCheckLines } from "../check/lines.ts";
import { verdictLines } from "../check/verdict-lines.ts";
import { folderCommand } from "../command-line/command.ts";
import { durationFlag, fileFlag, invariantFlag, switchFlag, textFlag } from "../command-line/flags.ts";
import { outputWidth } from "../command-line/output.ts";
import { running } from "../running/running.ts";
import { noGuaranteeLines } from "../status/report.ts";
import { authWarning } from "../status/unauthenticated.ts";

export default folderCommand({
  summary: "check whether the cluster has behaved correctly so far",
  description: [
    "It reads the records of all replicas and clients, and asks running replicas for their state. It checks agreement, linearizability, liveness and other properties. It does not judge a replica after its first lie.",
    `With nodes (bft up --node), it judges their hashes, acknowledged requests, logs and progress. To test progress, it submits a few requests (${manualPage("node-clusters")}).`,
    `With a single-shot protocol, such as phase-king, it judges each instance. If an instance has broken an assumption, the verdict is at best "unknown" (${manualPage("single-shot")}).`,
    "If the oldest records have been deleted to save space, it judges the rest, and says so. A violation of safety that it has once found stays until bft up --fresh.",
    `A search, such as the one for a valid order of the requests, gets the CPU time of --budget, and at most 1 GiB of memory. If it needs more, its verdict is "unknown" (${manualPage("checkers")}).`,
    `For the time before a reconfiguration, the command reports only violations. For all checks of that time, use --dir .bft/earlier/1 (${manualPage("operate")}).`,
    'With --json: {dir, auth, verdict, summary, unmet: [{requirement, text}], liars, checks: [{name, verdict, looked, why, replicas, seq}]}. A verdict is "holds", "violated" or "unknown". A check that had nothing to judge also has tested: false, and a violation that slow replicas could explain has mightRecover: true. If power failures have spared files, spared: [{replica, files}] names them. With --history, dir and auth are null, and readAs says how the file was understood.',
    "Exit codes: 0 if every property holds; 1 if any is violated; 2 if the result is unknown, as before the first request, or for a usage error.",
  ],
  examples: [
    "bft check",
    "bft check --all # every rule of the protocol, too",
    "bft check --within 30s # give a slow host more time",
    "bft check --invariant 'node total.mjs' # for nodes: also run your own check of the application's state",
    `bft check --history history.json # check a client history in a file (${manualPage("history-format")})`,
    "bft check --history store/latest/history.edn # check a history of Jepsen",
  ],
  flags: {
    all: switchFlag("show every check, and what it has examined"),
    budget: durationFlag("CPU time after which a search gives up", `${SEARCH_MS / 1_000}s`),
    history: fileFlag("check only the client history in this file, without a cluster"),
    initial: textFlag("the value with which the registers of a Jepsen history begin, such as nil or 0", "<value>", {
      dependsOn: ["history"],
    }),
    invariant: { ...invariantFlag, exclusive: ["history"] },
    within: durationFlag(
      "time limit for a request, view change or election (default: 10s, or as long as bft submit waits)",
      undefined,
      { exclusive: ["history"] },
    ),
  },
  givesVerdict: true,
  readsRecords: true,
  async run({ flags, openAny, output }) {
    const width = outputWidth(120);
    if (flags.history !== undefined) {
      const report = await checkHistoryFile(flags.history, flags.initial, flags.budget);
      output.answer(report, historyLines(report, width));
      return checkExitCode(report);
    }
    const cluster = running(await openAny());
    const { invariant } = flags;
    if (invariant !== undefined && !cluster.facts.hasNodes) throw misuse("--invariant works only for nodes (bft up --node)");
    const usual = await cluster.check(flags.within ?? cluster.answerTimeoutMs, {
      onStep: output.progress,
      searchMs: flags.budget,
      onFailover: flags.within === undefined ? (why) => output.hint(why) : undefined,
    });
    const report = invariant === undefined ? usual : withInvariant(usual, await checkInvariant(cluster, invariant));
    if (isOfClassic(cluster)) {
      // A liar of one instance is judged in the others.
      output.answer(report, checkLines({ ...report, liars: [] }, width));
      const shown = report.checks.find(({ seq }) => seq !== null);
      if (shown !== undefined && !output.json)
        output.hint(`to see that instance: ${bft`trace --seq ${shown.seq}`}${dirFlag(flags.dir)}`);
      return checkExitCode(report);
    }
    const { auth, unseen } = report;
    const more = flags.all ? null : `${bft`check --all`}${dirFlag(flags.dir)}`;
    const lines = unseen === undefined ? verdictLines(report, width, more) : nodesCheckLines({ ...report, unseen }, width);
    output.answer(report, [
      ...(auth === null ? [] : authWarning({ auth }, width)),
      ...noGuaranteeLines(cluster.facts, width),
      ...lines,
    ]);
    return checkExitCode(report);
  },
});
