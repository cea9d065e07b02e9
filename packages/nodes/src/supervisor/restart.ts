import { bft } from "@bft/basics/commands";
import { ClusterError } from "@bft/basics/errors";
import type { NodePart, RestartOptions } from "@bft/basics/faults";
import { replaceFile } from "@bft/basics/files";
import { whyNoRestart } from "../limits.ts";
import { requireOwnFolder } from "../own-folder.ts";
import { likelyPaths, type SlowDisk } from "../slow-disk.ts";
import { requireApp, requireOtherProgram } from "../system.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Supervisor } from "./supervisor.ts";
import { requireSafeWipe, requireSource, wipe } from "./wipe.ts";

const CATCH_UP_MS = 60_000;
/** A replica that cannot catch up gets this long to answer, or to fail. */
const ALONE_MS = 3_000;
const DEFAULT = "default";

/** `recovers` says why the replica has not caught up. `pid` is null while a wiped replica waits for its peers. */
export async function restart(
  cluster: Supervisor,
  replica: number,
  options: RestartOptions,
  signal: AbortSignal,
  relayPort?: number,
) {
  const node = cluster.replica(replica);
  await refuseIfImpossible(cluster, node, options);
  await cluster.beforeAnyEnds();
  const wasRunning = node.process !== "down";
  await endCopies(cluster, replica, "SIGTERM", options.only);
  if (options.wipe) {
    await cluster.read();
    // Another command might have started it meanwhile.
    await node.end("SIGKILL");
    wipe(cluster, node, options);
  }
  choosePrograms(cluster, replica, options);
  await node.start(slowDiskFor(cluster, node, options), options.tracksWrites, relayPort);
  const recovers = options.noWait ? "the command has not waited for it" : await catchUp(cluster, node, signal);
  const { pid, process, height, failure, whyDown, hangs, log, whyUntracked } = node.view;
  if (process === "down" || failure !== null || (hangs !== undefined && !options.noWait))
    throw new ClusterError(
      "start-failed",
      `${node.name} did not start: ${failure ?? whyDown ?? hangs ?? "it was killed"}; see ${log}`,
    );
  if (whyUntracked !== undefined && !options.noWait) throw new ClusterError("refused", `${node.name} runs, but ${whyUntracked}`);
  cluster.tell(`${node.name} has started; ${recovers ?? `it has caught up at height ${height}`}`);
  return { pid, wasRunning, recovers };
}

/** A twin always ends as a whole. */
export async function endCopies(
  cluster: Supervisor,
  replica: number,
  signal: "SIGKILL" | "SIGTERM",
  only?: NodePart,
): Promise<void> {
  await Promise.all(cluster.copiesOf(replica).map((copy) => copy.end(signal, copy.isTwin ? undefined : only)));
}

export async function requireParts(node: NodeProcess): Promise<void> {
  // The traces of a part that survives and of one that starts anew would have no common order.
  if (node.view.tracksWrites)
    throw new ClusterError(
      "not-now",
      `--only doesn't work while writes are tracked; first use: ${bft`restart ${node.node.replica}`}`,
    );
  if ((await node.reader.commands()).length > 1) return;
  throw new ClusterError("refused", `${node.name} is one program, so engine and application can only end together; omit --only`);
}

async function refuseIfImpossible(cluster: Supervisor, node: NodeProcess, options: RestartOptions): Promise<void> {
  const { program = DEFAULT, app = DEFAULT } = options;
  const why = whyNoRestart(cluster.system, cluster.replicas.length, options);
  if (why !== null) throw new ClusterError("refused", why);
  if (program !== DEFAULT) await requireOtherProgram(cluster.system, program);
  if (app !== DEFAULT) await requireApp(cluster.system, app);
  if (options.tracksWrites) requireOwnFolder(cluster.dir, node.node.dir);
  if (!options.wipe) return;
  requireSafeWipe(cluster, node);
  await requireSource(cluster, node, options);
}

function choosePrograms(cluster: Supervisor, replica: number, options: RestartOptions): void {
  if (options.program === undefined && options.app === undefined) return;
  const before = cluster.history.programs.get(replica);
  const chosen = (name: "program" | "app") => (options[name] === DEFAULT ? null : (options[name] ?? before?.[name] ?? null));
  cluster.record({ kind: "programs", replica, program: chosen("program"), app: chosen("app") });
}

function slowDiskFor({ layout }: Supervisor, { node }: NodeProcess, { slowDiskMs }: RestartOptions): SlowDisk | null {
  if (slowDiskMs === undefined) return null;
  const trace = `${node.dir}-writes.log`;
  replaceFile(trace, "");
  const folders = layout.replicas.map(({ dir }) => dir);
  return { delayMs: slowDiskMs, trace, paths: likelyPaths(node.dir, folders) };
}

/** Waits until the replica no longer counts as a fault. Returns why it still does, or null. */
async function catchUp(cluster: Supervisor, node: NodeProcess, signal: AbortSignal): Promise<string | null> {
  const { history, system } = cluster;
  const goal = Math.max(cluster.top, system.idles ? 0 : (history.wipes.pendingOf(node.node.id)?.upTo ?? 0));
  const hasCaughtUp = () => node.process === "running" && (node.height ?? -1) >= Math.max(goal, cluster.top - 1);
  const hasFailed = () => node.process === "down" || node.failure !== null || node.view.hangs !== undefined;
  const isOver = () => hasFailed() || hasCaughtUp();
  await cluster.readUntil(isOver, ALONE_MS, signal);
  // By now, the same command might have started the others.
  const hasQuorum = cluster.connected.includes(node) && cluster.isQuorum(cluster.connected);
  const waitMs = hasQuorum && history.fork === null ? CATCH_UP_MS : ALONE_MS;
  if (!isOver()) await cluster.readUntil(isOver, waitMs - ALONE_MS, signal);
  if (hasCaughtUp()) return null;
  const why = hasQuorum ? `it has not caught up within ${waitMs / 1000} s` : "it reaches no quorum, so it has not caught up";
  return node.view.waitsFor ?? why;
}
