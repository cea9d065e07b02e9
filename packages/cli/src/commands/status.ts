import { manualPage } from "@bft/basics/manual";
import { isNodes } from "@bft/cluster/folder/cluster";
import { folderCommand } from "../command-line/command.ts";
import { switchFlag } from "../command-line/flags.ts";
import { outputWidth } from "../command-line/output.ts";
import { running } from "../running/running.ts";
import { logsOf, refuseWithoutOwnLog, withLoggedFork } from "../status/log.ts";
import { logLines } from "../status/log-lines.ts";
import { whyNoRoom } from "../status/no-room.ts";
import { nodesStatusJson, nodesStatusLines } from "../status/nodes.ts";
import { statusJson, statusLines } from "../status/report.ts";

export default folderCommand({
  summary: "show the state of each replica, and whether the cluster is working",
  description: [
    `Each row shows a replica. h is its last stable checkpoint, and H the highest sequence number that it accepts. ${manualPage("dashboard")} describes each column. The last line says whether the cluster serves, or why not. It says "might serve" if nobody can know, for example because a liar's vote decides, or because requests wait and nothing is executed.`,
    'With --json: {dir, clusterId, protocol, service, faults, quorum, auth, crypto, view, primary, verdict: {kind, serves, up, of, quorum, headline, why, cause, faults, sinceMs}, replicas: [{id, address, state, role, pid, replay, whyDown, status}]}. All protocols use these names: view also holds the ballot or term, and primary the leader. status is null if a replica does not answer, and serves is null if it cannot be known. cause has the reason as data, such as {kind: "fork", seq, replicas}, and sinceMs the time since which it holds, or null. A protocol with a budget for crashes adds crashes. If the cluster has more or fewer replicas than its f needs, size.kind is spare, lower-f or too-few.',
    "If a replica has dropped requests because its pool, or a client's share of it, was full, a line says how many, and when it last did.",
    "With --json: poolDrops: [{replica, count, agoMs, isRecent}] has these drops. Each copy of a request counts, and isRecent is true for 5 s after a drop.",
    "With --log, a second table has the replicas' latest operations and results side by side, and ≠ marks where they differ. It omits batches without operations. Nodes and single-shot protocols have no --log.",
    "With --json, for nodes (bft up --node): {dir, clusterId, system, app, faults, quorum, verdict, replicas: [{id, address, state, pid, height, position, isReady, failure, hasHalted, whyDown, problem, log}], twins, links, liars, evidence, fork, lies}. A stopped cluster lacks the last four.",
    "With --json, --log adds log: {replicas: [{id, state, lastExecuted}], rows: [{seq, differs, entries: [{replica, kind, digest, count, operations: [{operation, ok, value}], skipped: [{client, timestamp, operation, count, fate}]}]}]}. kind is executed, not-yet, in-state or unknown. skipped is missing unless the batch has requests without effect.",
  ],
  examples: ["bft status", "bft status --log # what has each replica executed?", "bft status --json"],
  flags: { log: switchFlag("also show the latest operations of all replicas side by side") },
  async run({ flags, openAny, output }) {
    const opened = await openAny();
    const cluster = running(opened);
    if (flags.log) refuseWithoutOwnLog(cluster.facts);
    const model = await cluster.lookUntilSure();
    const { nodes } = model;
    output.warn(whyNoRoom(cluster.dir, model.replicas.filter(({ process }) => process === "down").length));
    if (nodes !== undefined)
      return output.answer(nodesStatusJson(model, nodes), nodesStatusLines(model, nodes, outputWidth(160)));
    const log = flags.log ? await logsOf(model) : null;
    const judged = log === null || isNodes(opened) ? model : withLoggedFork(opened, model, log);
    output.answer({ ...statusJson(judged), ...(log && { log }) }, statusLines(judged, outputWidth(160)));
    if (log !== null) output.lines([[], ...logLines(log, model.facts.protocol, outputWidth(160))]);
  },
});
