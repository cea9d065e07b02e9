import { misuse } from "@bft/basics/cli-error";
import type { Fault } from "@bft/basics/faults";
import { getOrCreate } from "@bft/core";
import { classicNamed, wordsOf } from "@bft/core/protocols";
import { writePoints } from "@bft/nodes/faults";
import { answerTimeoutOf, ClusterPaths, quorumsOf, type SubmitOutcome, sparedIn } from "@bft/replica";
import { type Cluster, isHere, refuseIfStopped } from "../../folder/cluster.ts";
import { loadOperation, trafficOperation } from "../../folder/examples.ts";
import { waitForFailover } from "../../look/failover-wait.ts";
import { lookAt, lookUntilSure } from "../../look/look.ts";
import { watchReplicas } from "../../look/watch-replicas.ts";
import { currentPrimary, factsOf } from "../../model/model.ts";
import type { FaultOf, RunningCluster } from "../interface.ts";
import { withSpared } from "../power-failure.ts";
import { noLeaderError, withExisting } from "../refusals.ts";
import { clientOnDemand } from "./client.ts";
import { diskTraceOf } from "./disk.ts";
import { ReplicaEffects } from "./effects.ts";
import { replicaFaults } from "./faults.ts";
import { refusalOfReplicas } from "./limits.ts";
import { startAllReplicas } from "./start.ts";
import { streamToReplicas } from "./submit.ts";

/**
 * Our own replicas. Each is a process with an admin socket.
 * @param command the arguments that make `node` run a replica
 */
export function runningOwnReplicas(cluster: Cluster, command: readonly string[]): RunningCluster<SubmitOutcome> {
  const { dir } = cluster;
  const faults = replicaFaults(cluster, command);
  const effects = new ReplicaEffects();
  const clients = new Map<string | null, ReturnType<typeof clientOnDemand>>();
  const clientNamed = (name: string | null) => getOrCreate(clients, name, () => clientOnDemand(cluster)).open();
  return {
    dir,
    get config() {
      return cluster.config;
    },
    get facts() {
      return factsOf(cluster);
    },
    get quorums() {
      return quorumsOf(cluster.config);
    },
    get answerTimeoutMs() {
      return answerTimeoutOf(cluster.config);
    },
    isHere: (replica) => isHere(cluster, replica),
    refuseIfStopped: () => refuseIfStopped(cluster),
    start: (report, signal) => startAllReplicas(cluster, command, report, signal),

    whyNot: (fault) => refusalOfReplicas(cluster, fault)?.message ?? null,
    async cause<Kind extends Fault["kind"]>(fault: FaultOf<Kind>, options = {}) {
      const checked = withExisting(fault, cluster.config);
      const refusal = refusalOfReplicas(cluster, checked);
      if (refusal !== null) throw refusal;
      const kind: Kind = fault.kind;
      return faults[kind](checked, options);
    },
    killPoints: async (replica) => writePoints(diskTraceOf(cluster, replica)),
    effects: async () => effects.after(await lookAt(cluster)),
    spared: () => sparedIn(cluster),

    look: (patienceMs) => lookAt(cluster, patienceMs),
    lookUntilSure: () => lookUntilSure(cluster),
    watch: (subscriber) => watchReplicas(cluster, subscriber),
    async leader() {
      const { protocol } = cluster.config;
      if (classicNamed(protocol) !== null) throw misuse(`${protocol} has no leader; name a replica by its id`);
      refuseIfStopped(cluster);
      const leader = currentPrimary((await lookAt(cluster)).replicas)?.id;
      if (leader === undefined) throw noLeaderError(dir, wordsOf(protocol).primary);
      return leader;
    },
    heights: async () => (await lookAt(cluster)).replicas.map(({ status }) => status?.machine.lastExecuted ?? null),
    homeOf: (replica) => new ClusterPaths(dir).replica(replica),
    logOf: async (replica) => new ClusterPaths(dir).textLog(replica),

    connect: async (client) => void (await clientNamed(client)),
    submit: async (operations, { timeoutMs, onFailover, client = null }) =>
      (await clientNamed(client)).submit(operations, { timeoutMs, waitsOn: waitForFailover(cluster, onFailover) }),
    submitAll: (stream, onOutcome) => streamToReplicas(cluster, stream, onOutcome),
    operation: async (_, turn) => loadOperation(cluster, turn),
    query: async () => false,
    sample: async (count) => trafficOperation(cluster, count),

    async check(withinMs, { searchMs, onFailover, onStep = () => {} } = {}) {
      const classic = classicNamed(cluster.config.protocol);
      // Most commands never need the checkers.
      if (classic !== null) return (await import("../../check/classic.ts")).checkInstances(cluster, classic, withinMs);
      const { checkCluster } = await import("../../check/check.ts");
      return withSpared(sparedIn(cluster), await checkCluster(cluster, withinMs, onStep, searchMs, onFailover));
    },
    async close() {
      await Promise.all(Array.from(clients.values(), (client) => client.close()));
    },
  };
}
