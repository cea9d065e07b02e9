import { ClusterError } from "@bft/basics/errors";
import type { RestartOptions } from "@bft/basics/faults";
import { until } from "@bft/basics/until";
import { requireOwnFolder, requireWipeable } from "../own-folder.ts";
import { wipeFolder } from "../wipe-folder.ts";
import { CallError } from "./call-error.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Supervisor } from "./supervisor.ts";

/** A chain below this height gets some time for its first snapshot. */
const YOUNG_HEIGHT = 12;
const FIRST_SNAPSHOT_MS = 20_000;

/** Whether all these nodes say that they lack a block which they have passed. */
async function havePruned(nodes: readonly NodeProcess[], height: number): Promise<boolean> {
  const ahead = nodes.filter((node) => (node.height ?? 0) > height);
  const answers = await Promise.all(ahead.map(({ reader }) => reader.blockAt(height)));
  return ahead.length > 0 && answers.every((answer) => answer instanceof CallError && answer.isRefusal);
}

/** The replicas whose next block no replica that they reach can deliver. */
export async function strandedIn({ system, connected, history }: Supervisor): Promise<readonly number[]> {
  const stranded: number[] = [];
  for (const { node, height } of system.wipe?.needsOldBlocks ? connected : []) {
    const awaitsSnapshot = height === 0 && history.wipes.pendingOf(node.id)?.usesStateSync;
    if (height !== null && !awaitsSnapshot && (await havePruned(connected, height + 1))) stranded.push(node.id);
  }
  return stranded;
}

/** Throws if the replica could never get its data back, which would be no fault of the system. */
export async function requireSource(cluster: Supervisor, node: NodeProcess, { stateSync }: RestartOptions): Promise<void> {
  const refuse = (why: string) => new ClusterError("not-now", `${node.name} was not wiped, because ${why}`);
  const { wipe, hasSnapshot } = cluster.system;
  await cluster.read();
  const sources = cluster.sourcesFor(node);
  if (sources.length === 0) throw refuse("no other honest replica is running with its data");
  if (stateSync) {
    const asked = () => sources.map(({ reader }) => reader.call("hasSnapshot").catch(() => false));
    const isThere = async () => (await Promise.all(asked())).includes(true);
    await until(() => cluster.top >= YOUNG_HEIGHT || isThere(), FIRST_SNAPSHOT_MS);
    if (!(await isThere())) throw refuse("no other replica has a snapshot; let the application make some, or omit --state-sync");
  } else if (wipe?.needsOldBlocks && (await havePruned(sources, 1))) {
    throw refuse(`no other running replica has block 1${hasSnapshot ? "; add --state-sync" : ""}`);
  }
}

/** Throws if the wipe could reach beyond the node's folder. */
export function requireSafeWipe({ dir, system }: Supervisor, { node }: NodeProcess): void {
  const { keeps = [], votes = [] } = system.wipe ?? {};
  requireOwnFolder(dir, node.dir);
  requireWipeable(node.dir, [...keeps, ...votes], system.setUpWiped !== undefined);
}

/** The node must be down. */
export function wipe(cluster: Supervisor, wiped: NodeProcess, options: RestartOptions): void {
  const { system, history, moment } = cluster;
  const { node } = wiped;
  if (system.wipe === undefined) return;
  // The node can have changed its folder since the first look.
  requireSafeWipe(cluster, wiped);
  const { keeps, votes = [] } = system.wipe;
  cluster.record(history.wipes.wipeOf(node.replica, options, moment));
  wipeFolder(node.dir, options.forgetsVotes ? keeps : [...keeps, ...votes]);
  cluster.tell(`replica ${node.replica} has lost its data`, "warn");
}
