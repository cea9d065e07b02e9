import { CliError, misuse } from "@bft/basics/cli-error";
import type { Fault } from "@bft/basics/faults";
import { areNodesRunning, askNodes, homeOfNode, type NodeCluster, quorumsOfNodes } from "@bft/nodes";
import { ANSWER_TIMEOUT_MS, sparedIn } from "@bft/replica";
import { remembering } from "../../check/memory.ts";
import { judgeNodes } from "../../check/nodes/check.ts";
import { stoppedError } from "../../folder/cluster.ts";
import { lookAtNodes } from "../../look/look.ts";
import { watchNodes } from "../../look/watch-nodes.ts";
import { factsOfNodes } from "../../model/model.ts";
import { leaderIn, replicasOf } from "../../model/nodes.ts";
import { newModel, observe } from "../../model/observe.ts";
import type { FaultOf, NodeOutcome, RunningCluster } from "../interface.ts";
import { withSpared } from "../power-failure.ts";
import { noLeaderError, withExisting } from "../refusals.ts";
import { nodeFaultHandlers } from "./faults.ts";
import { limitsOfNodes, whyNotForNodes } from "./limits.ts";
import { startAllNodes } from "./start.ts";
import { streamToNodes, submitToNode } from "./submit.ts";

/**
 * Unchanged nodes of another program. Their supervisor does all the work.
 * @param command the arguments that make `node` run the supervisor
 */
export function runningNodes(cluster: NodeCluster, command: readonly string[]): RunningCluster<NodeOutcome> {
  const { dir } = cluster;
  const faults = nodeFaultHandlers(cluster);
  const look = async () => observe(newModel(factsOfNodes(cluster)), await lookAtNodes(cluster));
  return {
    dir,
    get config() {
      return cluster.config;
    },
    get facts() {
      return factsOfNodes(cluster);
    },
    get quorums() {
      return quorumsOfNodes(cluster.config);
    },
    answerTimeoutMs: ANSWER_TIMEOUT_MS,
    isHere: () => true,
    refuseIfStopped() {
      if (!areNodesRunning(dir)) throw stoppedError(dir);
    },
    start: (report, signal) => startAllNodes(cluster, command, report, signal),

    whyNot: limitsOfNodes(cluster),
    async cause<Kind extends Fault["kind"]>(fault: FaultOf<Kind>, options = {}) {
      const checked = withExisting(fault, cluster.config);
      const why = whyNotForNodes(checked);
      if (why !== null) throw misuse(why);
      const kind: Kind = fault.kind;
      return faults[kind](checked, options);
    },
    killPoints: (replica) => askNodes(dir, "killPoints", replica),
    effects: () => askNodes(dir, "effects", null),
    spared: () => sparedIn(cluster),

    look,
    lookUntilSure: look,
    watch: (subscriber) => watchNodes(cluster, subscriber),
    async leader() {
      const view = await askNodes(dir, "look", null);
      if (!view.hasPositions)
        throw new CliError(
          "no-replica",
          "the node's file needs position() to tell which replica leads; name a replica by its id",
        );
      const leader = leaderIn(view);
      if (leader === null) throw noLeaderError(dir, "known leader");
      return leader;
    },
    heights: async () => replicasOf((await lookAtNodes(cluster)).view).map(({ height }) => height),
    homeOf: (replica) => homeOfNode(dir, replica),
    logOf: async (replica) => (await askNodes(dir, "look", null)).nodes[replica]?.log ?? "",

    connect: async () => {},
    async submit([operation, ...more], options) {
      if (operation === undefined || more.length > 0) throw misuse("a request to nodes has one operation");
      return submitToNode(cluster, operation, options);
    },
    submitAll: (stream, onOutcome) => streamToNodes(cluster, stream, onOutcome),
    operation: (replica, turn) => askNodes(dir, "operation", { replica, turn }),
    query: (replica, operation) => askNodes(dir, "query", { replica, operation }),
    sample: () => askNodes(dir, "sample", null).catch(() => null),

    async check(withinMs, { onStep } = {}) {
      onStep?.("reading the nodes");
      const reading = await askNodes(dir, "examine", withinMs);
      const report = judgeNodes(reading, quorumsOfNodes(cluster.config), (checks) => remembering(cluster, checks));
      return withSpared(sparedIn(cluster), { dir, auth: null, ...report });
    },
    close: async () => {},
  };
}
