import { beforeOf, beforeText } from "@bft/cluster/folder/cluster";
import { collectFiles } from "@bft/cluster/folder/collect";
import { clusterCommand } from "../command-line/command.ts";
import { NUMBER_MAX, numberFlag, replicaArg, switchFlag } from "../command-line/flags.ts";
import { outputWidth } from "../command-line/output.ts";
import { replicaIn } from "../faults/roles.ts";
import { inputLines, LISTED_MAX, listInputs, listLines, replayTo } from "../replay/input.ts";
import { replayAll, replayExitCode, replayJson, replayLines } from "../replay/replay.ts";
import { running } from "../running/running.ts";
import { noteUnauthenticated } from "../status/unauthenticated.ts";

const LISTED = 20;

export default clusterCommand({
  summary: "replay a replica's recorded inputs, and check that it behaves the same way",
  description: [
    "A replica records every input, such as a message or a timer. The same inputs must always have the same effects, so a difference is a bug in bft. The command changes nothing, and the replica can keep running.",
    "A run begins when the process of the replica starts, and ends with it. Recordings are limited to 64 MiB per replica. A run whose beginning has been deleted cannot be replayed; bft restart begins a new one.",
    "With --json: {replica, protocol, verdict, lives: [{life, inputs, effects, divergence, ...}], ...}. With --to: {replica, life, number, input, effects: [{kind, text}], divergence, status, ...}. With --list: {replica, protocol, life, recorded, inputs}.",
    "Exit codes: 0 if all effects are the same; 1 if one differs; 2 if not everything could be replayed.",
  ],
  examples: [
    "bft replay 0 # replay everything that replica 0 has recorded",
    "bft replay 0 --list # list its last inputs",
    "bft replay 0 --list --from 100 --count 50 # list inputs 100 to 149",
    "bft replay 0 --to 120 # stop after input 120, and show the state",
    "bft replay 0 --run 1 --to 120 --json # the same in an earlier run, with all details",
  ],
  args: { replica: replicaArg },
  flags: {
    run: numberFlag("replay only this run (default: all runs; with --to or --list, the last run)", 0, NUMBER_MAX),
    to: numberFlag("stop after this input, and show its effects and the state", 1, NUMBER_MAX, { exclusive: ["list"] }),
    list: switchFlag("list the inputs without replaying them"),
    from: numberFlag("number of the first input to list (default: list the last inputs)", 1, NUMBER_MAX, { dependsOn: ["list"] }),
    count: numberFlag(`number of inputs to list (default: ${LISTED})`, 1, LISTED_MAX, { dependsOn: ["list"] }),
  },
  givesVerdict: true,
  readsRecords: true,
  async run({ args, flags, cluster, output }) {
    const { dir, config } = cluster;
    const replica = await replicaIn(args.replica, running(cluster));
    noteUnauthenticated(output, config);
    const width = outputWidth(120);
    output.warn(...(await collectFiles(cluster, { wanted: ["recording"], replicas: [replica], onStep: output.progress })));
    const request = { dir, cluster: config, replica, life: flags.run ?? null };
    if (flags.list) {
      const list = listInputs(request, flags.from ?? null, flags.count ?? LISTED);
      return output.answer(list, listLines(list, width));
    }
    if (flags.to !== undefined) {
      const seen = replayTo(request, flags.to);
      output.answer(seen, inputLines(seen, width));
      return seen.divergence === null ? 0 : 1;
    }
    const report = replayAll(request, (life) => output.progress(`run ${life}`));
    output.answer(replayJson(report), replayLines(report, width));
    const before = await beforeOf(cluster);
    if (before !== null) output.hint(beforeText(before, `replay ${replica}`));
    return replayExitCode(report);
  },
});
