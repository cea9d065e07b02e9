import { misuse } from "@bft/basics/cli-error";
import { killOptionsOf } from "@bft/basics/faults";
import { prefixed } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { discardedText } from "@bft/cluster/running/power-failure";
import { replicasArg, switchFlag, textFlag } from "../command-line/flags.ts";
import { actingOn, howToUndo } from "../faults/acting-on.ts";
import { partText } from "../faults/part.ts";
import { type Meant, replicasIn } from "../faults/roles.ts";
import { warnOfExcess } from "../faults/warning.ts";
import { anyClusterCommand } from "../running/command.ts";

const LOSS_IS_NORMAL =
  "losing unsynced bytes is harmless unless a reply or a vote relied on them; after the restart, bft check tells whether one did";

const isUp: Meant = ({ process }) => process !== "down";
const killAtOnce = actingOn((replicas) => ({ kind: "kill", replicas }), "killed", "restart", isUp);

export default anyClusterCommand({
  summary: "kill a replica immediately, as if it had crashed (SIGKILL)",
  description: [
    "The others continue if enough of them are up. bft restart brings the replica back. If it runs on another host, systemd, Docker or Kubernetes starts it again there.",
    `With --at-height, --at-log or --at-write, the command first waits for that moment (${manualPage("crashes")}). If the moment doesn't come, the replica keeps running, and the exit code is 1.`,
    `With --power-failure, the replica also loses what it has not synced. Start it with bft restart --track-writes first (${manualPage("crashes")}).`,
    'With --json: {replica, did: "killed"}. After a wait, the field "moment" says when, or is null. A power failure adds discarded: {bytes, files, spared, whySpared}.',
  ],
  examples: [
    "bft kill 0",
    "bft kill 0,1",
    "bft kill primary # whichever replica leads now",
    "bft kill all --at-height 20",
    'bft kill 2 --at-log "finalized block"',
    "bft kill all --power-failure",
  ],
  args: { replica: replicasArg },
  flags: {
    "at-height": textFlag("wait until it has this block or sequence number; +2 means two more", "<number>"),
    "at-log": textFlag("wait until it prints a line with this text", "<text>"),
    "at-write": textFlag("wait until it writes a file with this in its name; needs bft restart --slow-disk", "<text>"),
    skip: textFlag("first let this many such lines or writes pass", "<number>"),
    within: textFlag("how long to wait (default: 1m)", "<time>"),
    anyway: switchFlag("kill it even if the moment has not come by then"),
    only: textFlag("for a node: kill only this part, and leave the other one running", "<engine|app>"),
    "power-failure": switchFlag("it also loses what it has not synced; needs bft restart --track-writes"),
  },
  async run({ args, flags, cluster, output }) {
    const options = killOptionsOf(flags);
    if (!options.ok) throw misuse(options.error);
    const { at, only, powerFailure } = options.value;
    if (at === undefined && only === undefined && !powerFailure) return killAtOnce({ args, cluster, output });
    // Each replica waits for its own moment, and is reported even if another one misses it.
    // But the power fails for all together.
    const ids = await replicasIn(args.replica, cluster, isUp);
    let hasLost = false;
    const kills = (powerFailure ? [ids] : ids.map((id) => [id])).map(async (replicas) => {
      for (const { replica, moment, discarded } of await cluster.cause({ kind: "kill", replicas, ...options.value })) {
        const when = at === undefined ? "" : prefixed(" ", moment) || ", although the moment did not come";
        hasLost ||= discarded !== undefined && discarded.files.length > 0;
        const loss = discarded === undefined ? "" : `; ${discardedText(discarded)}`;
        const undo = howToUndo(cluster, "restart", replica) + prefixed(" --only ", only ?? null);
        const text = `killed ${partText(only)}replica ${replica}${when}${loss}; ${undo}`;
        output.answer({ replica, did: "killed", moment, discarded }, text);
      }
    });
    await Promise.allSettled(kills);
    if (hasLost) output.hint(LOSS_IS_NORMAL);
    await warnOfExcess(cluster, output);
    await Promise.all(kills);
  },
});
