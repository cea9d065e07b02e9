import { resolve } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import type { KillOptions, RestartOptions } from "@bft/basics/faults";
import { isCustomModule } from "@bft/core";
import { askNodes, homeOfNode, type LieOutcome, type NodeCluster } from "@bft/nodes";
import { discardUnsynced, diskOfNode } from "@bft/nodes/faults";
import type { FaultHandlers, FaultOf, FaultOutcomes, Killed, Restarted } from "../interface.ts";
import { type LinkChangeResult, type NetworkFault, planLinks } from "../links.ts";
import { failPower } from "../power-failure.ts";
import { downError, refuseIfPaused, refuseSecondPause, refuseUnlessPaused, type UpState } from "../refusals.ts";
import { isAppLie } from "./limits.ts";

const SIGNS_TWICE_WITHIN_MS = 60_000;

/** The supervisor owns all faults of nodes. Its relays keep link faults while a node restarts. */
export function nodeFaultHandlers(cluster: NodeCluster): FaultHandlers {
  return {
    kill: ({ replicas, ...options }) =>
      options.powerFailure
        ? killWithPower(cluster, replicas, options)
        : Promise.all(replicas.map((id) => kill(cluster, id, options))),
    restart: ({ replicas, ...options }) => Promise.all(replicas.map((id) => restart(cluster, id, options))),
    pause: ({ replicas }) => Promise.all(replicas.map((id) => pause(cluster, id))),
    resume: ({ replicas }) => Promise.all(replicas.map((id) => resume(cluster, id))),
    byzantine: (fault) => changeLies(cluster, fault),
    partition: (fault) => changeLinks(cluster, fault),
    link: (fault) => changeLinks(cluster, fault),
    heal: (fault) => changeLinks(cluster, fault),
  };
}

async function kill({ dir }: NodeCluster, replica: number, options: KillOptions): Promise<Killed> {
  // Otherwise, the supervisor itself looks at the state, because the moment might pass during a look at all nodes.
  if (options.only === undefined && options.at === undefined) await stateOf(dir, replica);
  return { replica, moment: await askNodes(dir, "killReplica", { replica, options }) };
}

async function killWithPower(cluster: NodeCluster, replicas: readonly number[], options: KillOptions) {
  const { dir } = cluster;
  const { nodes } = await askNodes(dir, "look", null);
  return failPower(cluster, replicas, options, {
    async isTracked(id) {
      if (nodes[id]?.process === "down") throw downError(dir, id);
      const why = nodes[id]?.whyUntracked;
      if (why !== undefined) throw new ClusterError("refused", `replica ${id} cannot have a power failure: ${why}`);
      return nodes[id]?.tracksWrites === true;
    },
    // Unlike `kill`, this looks at no node again, so that the kills come together.
    kill: async (replica) => ({ replica, moment: await askNodes(dir, "killReplica", { replica, options }) }),
    discard: (id) => discardUnsynced(diskOfNode(dir, homeOfNode(dir, id))),
  });
}

async function restart({ dir }: NodeCluster, replica: number, given: RestartOptions): Promise<Restarted> {
  const options = given.program?.includes("/") ? { ...given, program: resolve(given.program) } : given;
  return { replica, ...(await askNodes(dir, "restartReplica", { replica, options })) };
}

async function pause({ dir }: NodeCluster, replica: number): Promise<void> {
  refuseSecondPause(dir, replica, await stateOf(dir, replica));
  await askNodes(dir, "pause", { replica, isPaused: true });
}

async function resume({ dir }: NodeCluster, replica: number): Promise<void> {
  refuseUnlessPaused(replica, await stateOf(dir, replica));
  await askNodes(dir, "pause", { replica, isPaused: false });
}

/** Makes the replicas lie, and returns what they have achieved. A `behaviour` of null ends their lies. */
async function changeLies({ dir }: NodeCluster, fault: FaultOf<"byzantine">): Promise<FaultOutcomes["byzantine"]> {
  const { replicas, behaviour, seed = null } = fault;
  if (behaviour === null) return askNodes(dir, "endLies", replicas).then(() => null);
  for (const id of replicas) refuseIfPaused(dir, id, await stateOf(dir, id));
  if (!isAppLie(behaviour))
    return askNodes(dir, "twins", { replicas, colludes: behaviour === "collude", withinMs: SIGNS_TWICE_WITHIN_MS });
  const file = isCustomModule(behaviour) ? resolve(behaviour) : null;
  const lies: LieOutcome[] = [];
  // A liar begins with a restart, and the others need a quorum meanwhile.
  for (const replica of replicas) lies.push(await askNodes(dir, "lie", { replica, lie: behaviour, file, seed }));
  return { lies };
}

async function changeLinks({ dir, config }: NodeCluster, fault: NetworkFault): Promise<LinkChangeResult> {
  const { changes } = planLinks(fault, config);
  await askNodes(dir, "links", changes);
  return { told: changes.map(({ from }) => from), notTold: [], done: true };
}

/** Throws if the replica is down. */
async function stateOf(dir: string, replica: number): Promise<UpState> {
  const state = (await askNodes(dir, "look", null)).nodes[replica]?.process;
  if (state === undefined || state === "down") throw downError(dir, replica);
  return state;
}
