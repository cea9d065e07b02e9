import { misuse } from "@bft/basics/cli-error";
import { type RestartOptions, restartOptionsOf } from "@bft/basics/faults";
import { prefixed } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import type { Restarted, RunningCluster } from "@bft/cluster/running/interface";
import { replicasArg, switchFlag, textFlag } from "../command-line/flags.ts";
import type { Output } from "../command-line/output.ts";
import { partText } from "../faults/part.ts";
import { replicasIn } from "../faults/roles.ts";
import { warnOfExcess } from "../faults/warning.ts";
import { anyClusterCommand } from "../running/command.ts";
import { replayNotes } from "../running/start-report.ts";
import { span } from "../terminal/line.ts";

export default anyClusterCommand({
  summary: "start a replica, or restart it if it is running",
  description: [
    "The command returns when the replica answers. The replica continues with the data on its disk. For a node (bft up --node), the command waits until it has caught up.",
    `A restart ends a pause and a lie. It also ends the faults of the replica's outgoing links, but not of its incoming ones: after bft partition 0, a restarted replica 0 can send but not receive. A node keeps all its link faults (${manualPage("faults")}).`,
    `A slow disk ends with the next restart. Another program or application stays. A wiped replica counts as one of the f faults until it has caught up (${manualPage("crashes")}).`,
    'With --json: {replica, did: "started" | "restarted", pid, recovers}. If the replica has to fetch its state from the others, the field "recovers" gives the reason; otherwise it is null.',
  ],
  examples: [
    "bft restart 0",
    "bft restart 0,1",
    "bft restart all # one after the other",
    "bft restart 2 --wipe",
    "bft restart 1 --slow-disk 30ms",
    "bft restart all --program ./new/etcd # a rolling upgrade",
  ],
  args: { replica: replicasArg },
  flags: {
    wipe: switchFlag("first delete its data, so that it has to fetch all from the others"),
    "state-sync": switchFlag("with --wipe: a node fetches a snapshot, instead of all blocks"),
    "forget-votes": switchFlag("with --wipe: a node also loses the record of what it has signed"),
    "slow-disk": textFlag("delay each write to its files, such as by 30ms; needs Linux and strace", "<time>"),
    "track-writes": switchFlag("record its writes and syncs, for bft kill --power-failure; needs Linux and strace"),
    program: textFlag("for a node: run this program from now on", "<path|default>"),
    app: textFlag("for a node: run this application from now on", "<command|default>"),
    "no-wait": switchFlag("don't wait until a node has caught up"),
    only: textFlag("for a node: restart only this part, and leave the other one running", "<engine|app>"),
  },
  async run({ args, flags, cluster, output }) {
    const options = restartOptionsOf(flags);
    if (!options.ok) throw misuse(options.error);
    for (const replica of await replicasIn(args.replica, cluster)) {
      const fault = { kind: "restart", replicas: [replica], ...options.value } as const;
      const started = await cluster.cause(fault, { onReplay: replayNotes(output) });
      for (const each of started) report(each, options.value, cluster, output);
    }
    await warnOfExcess(cluster, output);
  },
});

function report(
  { replica, pid, recovers, wasRunning }: Restarted,
  { wipe, only }: RestartOptions,
  { facts }: RunningCluster,
  output: Output,
): void {
  const did = wasRunning ? "restarted" : "started";
  const hasCaughtUp = facts.hasNodes && recovers === null;
  const why = hasCaughtUp ? span("; it has caught up") : span(prefixed("; it has to recover: ", recovers), "warn");
  const what = `${wipe ? "wiped and " : ""}${did} ${partText(only)}replica ${replica}${pid === null ? "" : ` (process ${pid})`}`;
  output.answer({ replica, did, pid, recovers }, [[span(what), why]]);
}
