import { existsSync } from "node:fs";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag, shellWord } from "@bft/basics/errors";
import { isCustomModule } from "@bft/core";
import {
  areNodesRunning,
  createNodes,
  killNodes,
  loadSystem,
  type NodeCluster,
  nodesIn,
  requireApp,
  requireProgram,
  sourceOf,
} from "@bft/nodes";
import { ClusterPaths, clusterExists, obstacleTo, refuseTaken } from "@bft/replica";
import { flagNotForNodes, type UpRequest } from "./settings.ts";

/**
 * Returns null if the user wants a cluster of bft's own replicas.
 * @param refuseIfInUse throws if such a cluster in the folder must not be deleted
 */
export async function prepareNodes(request: UpRequest, refuseIfInUse: () => Promise<void>) {
  const { dir, fresh, node, app } = request;
  const at = dirFlag(dir);
  if (areNodesRunning(dir)) {
    const next = fresh ? `stop it first with: ${bft`down`}${at}` : `watch it with: ${bft`dashboard`}${at}`;
    throw new CliError("already-running", `the cluster in ${dir} is already running; ${next}`);
  }
  if (obstacleTo(dir, new ClusterPaths(dir).supervisor) === null) await killNodes(dir);
  const there = fresh ? null : nodesIn(dir);
  const flag = flagNotForNodes(request);
  if (there !== null) {
    if (flag !== undefined) throw misuse(`the cluster in ${dir} runs nodes, which have no --${flag}; ${REPLACE}`);
    await refuseIfOther(request, there);
    return { cluster: there, created: false };
  }
  if (node === undefined && app !== undefined) throw misuse(`--app works only with --node, such as: ${bft`up --node cometbft`}`);
  if (node === undefined && request.faults === 0)
    throw misuse("--f 0 works only with --node; bft's own replicas need at least --f 1");
  if (node === undefined) return null;
  if (flag !== undefined) throw misuse(`--${flag} works only for bft's own replicas; omit it, or --node`);
  if (clusterExists(dir)) {
    if (!fresh) throw new CliError("other-node", `the cluster in ${dir} runs bft's own replicas; ${REPLACE}`);
    await refuseIfInUse();
  }
  refuseTaken(dir, [new ClusterPaths(dir).supervisor]);
  if (!fresh && existsSync(new ClusterPaths(dir).supervisorLog))
    throw new CliError("no-config", `${dir} contains the data of nodes, but not their cluster.json; ${REPLACE}`);
  return { cluster: await createNodes(dir, { ...request, node }), created: true };
}

const REPLACE = "to replace it and delete its data, add --fresh";

async function refuseIfOther({ node, app, faults, stakes }: UpRequest, { dir, config }: NodeCluster): Promise<void> {
  const next = node === undefined ? `${REPLACE} --node ${shellWord(config.node)}` : REPLACE;
  const refuse = (flag: string, is: string) => new CliError(`other-${flag}`, `the cluster in ${dir} ${is}; ${next}`);
  // An application with a space or a slash is a command, and runs in that folder. Others are built into the node.
  const needsFolder = isCustomModule(config.node) || /[ /]/.test(config.app);
  if (needsFolder && !existsSync(config.cwd)) {
    const why = `the cluster in ${dir} runs its programs in ${config.cwd}, which is gone`;
    throw new CliError("no-folder", `${why}; write the new place into "cwd" in ${new ClusterPaths(dir).config}`);
  }
  if (node !== undefined && sourceOf({ node, cwd: process.cwd() }) !== sourceOf(config))
    throw refuse("node", `runs ${sourceOf(config)}, not ${node}`);
  if (app !== undefined && app !== config.app) throw refuse("app", `does not run the application ${shellWord(app)}`);
  if (faults !== undefined && faults !== config.faults) throw refuse("faults", `has f = ${config.faults}, not ${faults}`);
  if (stakes !== undefined && String(stakes) !== String(config.stakes))
    throw refuse("stakes", `does not have the stakes ${stakes}`);
  const system = loadSystem(sourceOf(config));
  if (system.wiring !== config.wiring || system.tolerates !== config.tolerates)
    throw refuse("node", `was created with the wiring "${config.wiring}", and tolerates ${config.tolerates}`);
  await requireProgram(system);
  await requireApp(system, config.app);
}
