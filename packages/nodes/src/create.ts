import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { faultyStake, range, type Staked, stakesField } from "@bft/core";
import { ClusterError, makeFolder, reasonOf } from "@bft/modules";
import {
  ClusterPaths,
  clusterExists,
  freePorts,
  removeCluster,
  replicasIn,
  VERSION_WITH_NODES,
  writeWithCopy,
} from "@bft/replica";
import { NODES_MAX, type NodeCluster, type NodesConfig } from "./config.js";
import { layoutOf, portCount } from "./layout.js";
import { loadSystem, requireProgram, runUnlessAborted } from "./system.js";

/** What the user chooses about a new cluster of nodes. */
export interface NodesOptions extends Staked {
  readonly node: string;
  readonly app?: string | undefined;
  /** Ends the programs that set the nodes up. */
  readonly signal?: AbortSignal;
  readonly faults?: number | undefined;
}

/** Replaces whatever cluster is in `dir`, but only once the options and the program are known to be usable. */
export async function createNodes(
  dir: string,
  { node, app, stakes, faults: wanted = 1, signal }: NodesOptions,
): Promise<NodeCluster> {
  const system = loadSystem(node);
  const { title, tolerates, wiring, defaultApp } = system;
  const faults = stakes ? faultyStake(stakes) : wanted;
  const count = stakes?.length ?? (tolerates === "lies" ? 3 : 2) * faults + 1;
  const refuse = (why: string) => new ClusterError("refused", why);
  if (stakes && !(system.acceptsStakes && tolerates === "lies")) throw refuse(`nodes of ${title} have no stakes; omit them`);
  if (app !== undefined && defaultApp === undefined) throw refuse(`nodes of ${title} have no application; omit --app`);
  if (count > NODES_MAX)
    throw refuse(`bft runs at most ${NODES_MAX} nodes, but this cluster needs ${count}; choose a smaller one`);
  await requireProgram(system);
  const [basePort = 0] = await freePorts(portCount(count, wiring));
  const config: NodesConfig = {
    version: VERSION_WITH_NODES,
    clusterId: randomBytes(16).toString("hex"),
    node,
    cwd: process.cwd(),
    app: app ?? defaultApp ?? "",
    title,
    tolerates,
    wiring,
    faults,
    ...stakesField({ stakes }),
    replicas: range(count).map((id) => ({ id })),
    basePort,
  };
  const paths = new ClusterPaths(dir);
  const layout = layoutOf({ dir, config }, system);
  makeFolder(dir);
  // An interrupted creation leaves the supervisor's folder, but no cluster.json.
  if (clusterExists(dir) || existsSync(paths.supervisor)) await removeCluster(dir);
  if (replicasIn(dir).length > 0) throw refuse(`${dir} already has folders of replicas; choose another folder with --dir`);
  for (const folder of [paths.supervisor, ...layout.replicas.map((each) => each.dir)]) makeFolder(folder);
  try {
    await system.setUp?.({ ...layout, run: (...words) => runUnlessAborted(words, signal) });
  } catch (error) {
    throw new ClusterError("start-failed", `the nodes could not be set up: ${reasonOf(error)}`, { cause: error });
  }
  writeWithCopy(paths, paths.config, `${JSON.stringify(config, null, 2)}\n`);
  return { dir, config };
}
