import { reasonOf } from "@bft/basics/errors";
import {
  ClusterPaths,
  HeldFile,
  holdLifeline,
  keepNodeOutOfGit,
  reportStart,
  type SocketServer,
  serveSocket,
  takeLock,
} from "@bft/replica";
import { nodesIn, sourceOf } from "../config.ts";
import { killLeftovers } from "../process-groups.ts";
import { loadSystem } from "../system.ts";
import { serve } from "./serve.ts";
import { Supervisor } from "./supervisor.ts";

/** Runs in the process that `startNodes` has started. */
export async function runSupervisor(dir: string): Promise<void> {
  const paths = new ClusterPaths(dir);
  let supervisor: Supervisor | null = null;
  let server: SocketServer | null = null;
  const stop = async () => {
    await supervisor?.stop();
    process.exit();
  };
  // If `bft up` ends before the nodes are up, they must not stay, even with --detach.
  if (!process.connected) return;
  for (const event of ["SIGTERM", "SIGINT", "disconnect"]) process.on(event, stop);
  // A node's file might leave a promise or a socket without a handler. That must not end all nodes.
  process.on("uncaughtException", (error) => {
    process.stderr.write(`${error?.stack}\n`);
    supervisor?.tell(`the supervisor of the nodes had an error; see ${paths.supervisorLog}`, "bad");
  });
  try {
    const cluster = nodesIn(dir);
    const lock = cluster && takeLock(paths.supervisorProcess);
    if (cluster === null || lock === null) throw new Error("another command uses their folder");
    for (const { id } of cluster.config.replicas) keepNodeOutOfGit(dir, id);
    await holdLifeline(dir, stop);
    const held = new HeldFile(paths.supervisorProcess);
    const endAtOnce = (whyEnded: string) => {
      held.overwrite(JSON.stringify({ ...lock.holder, whyEnded }));
      for (const node of supervisor?.nodes ?? []) void node.end("SIGKILL");
      process.kill(process.pid, "SIGKILL");
    };
    held.watch(endAtOnce, () => server?.renew(() => paths.supervisorSocket));
    await killLeftovers(dir);
    const running = new Supervisor(cluster, loadSystem(sourceOf(cluster.config)));
    supervisor = running;
    server = await serveSocket(paths.supervisorSocket, (socket) => serve(running, socket));
    await running.start();
    process.off("disconnect", stop);
    await reportStart({ recovers: null });
  } catch (error) {
    await supervisor?.stop();
    await reportStart({ failure: reasonOf(error) });
    process.exit(1);
  }
}
