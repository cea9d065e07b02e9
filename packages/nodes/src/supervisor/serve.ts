import type { Socket } from "node:net";
import { truthy } from "@bft/core";
import { ClusterError, type ClusterErrorCode, reasonOf } from "@bft/modules";
import { type LinkChange, readJsonLines, writeJsonLine } from "@bft/replica";
import { examine } from "./examine.js";
import { filesOf, tcpSockets } from "./sockets.js";
import { type SubmitRequest, submit } from "./submit.js";
import type { Supervisor } from "./supervisor.js";
import { signTwice, type TwinsRequest } from "./twins.js";

const ALIVE_EVERY_MS = 1_000;
const CATCH_UP_MS = 60_000;
/** A replica that cannot catch up gets this long to answer, or to fail. */
const ALONE_MS = 3_000;
const FAULT_REQUESTS: readonly (keyof Requests)[] = ["restart", "kill", "pause", "links", "twins", "endTwins"];

/** What commands can ask the supervisor. `signal` is aborted when the command has ended. */
function requestsTo(cluster: Supervisor, signal: AbortSignal) {
  return {
    async look(_: null) {
      await cluster.read(true);
      return cluster.view;
    },
    warnings: (_: null) => warningsAbout(cluster),
    sample: (_: null) => cluster.sample(),
    submit: (request: SubmitRequest) => submit(cluster, request, signal),
    examine: (withinMs: number) => examine(cluster, withinMs, signal),
    restart: (replica: number) => restart(cluster, replica, signal),
    async kill(replica: number) {
      await Promise.all(cluster.copiesOf(replica).map((node) => node.end("SIGKILL")));
    },
    pause({ replica, isPaused }: { replica: number; isPaused: boolean }) {
      for (const node of cluster.copiesOf(replica)) node.setPaused(isPaused);
      cluster.tell(`replica ${replica} ${isPaused ? "is paused" : "continues"}`, isPaused ? "warn" : "plain");
    },
    links(changes: readonly { from: number; change: LinkChange }[]) {
      for (const { from, change } of changes) cluster.relays.change(from, change);
    },
    twins: (request: TwinsRequest) => signTwice(cluster, request, signal),
    async endTwins(replicas: readonly number[]) {
      const twins = replicas.flatMap((id) => cluster.copiesOf(id)).filter(({ isTwin }) => isTwin);
      await Promise.all(twins.map((twin) => twin.end("SIGKILL")));
    },
  };
}

/** The supervisor's requests, by name. */
export type Requests = ReturnType<typeof requestsTo>;

/** The last line that the supervisor writes for a request. */
export type Reply = Readonly<{ ok: true; answer: unknown } | { ok: false; code: ClusterErrorCode; message: string }>;

/** Only the owner of the cluster's folder can reach `socket`. */
export function serve(cluster: Supervisor, socket: Socket): void {
  const asking = new AbortController();
  const requests = requestsTo(cluster, asking.signal);
  const timer = setInterval(() => writeJsonLine(socket, {}), ALIVE_EVERY_MS);
  socket.on("close", () => {
    clearInterval(timer);
    asking.abort();
  });
  readJsonLines(socket, async (line) => {
    const { command, asked } = Object(line) as { command: keyof Requests; asked: never };
    if (!Object.hasOwn(requests, command)) return void socket.destroy();
    const noteChange = () => {
      if (FAULT_REQUESTS.includes(command)) cluster.faultsChangedAtMs = performance.now();
    };
    noteChange();
    try {
      writeJsonLine(socket, { ok: true, answer: await requests[command](asked) } satisfies Reply);
    } catch (error) {
      const code = error instanceof ClusterError ? error.code : "refused";
      writeJsonLine(socket, { ok: false, code, message: reasonOf(error) } satisfies Reply);
    }
    noteChange();
  });
}

/** Waits until the replica has caught up, so that it no longer counts as a fault. `recovers` says why it has not. */
async function restart(cluster: Supervisor, replica: number, signal: AbortSignal) {
  const node = cluster.replicas[replica];
  if (node === undefined) throw new ClusterError("no-such-replica", `replica ${replica} does not exist`);
  const wasRunning = node.process !== "down";
  await Promise.all(cluster.copiesOf(replica).map((copy) => copy.end("SIGTERM")));
  await node.start();
  const goal = cluster.top;
  const hasQuorum = cluster.connected.includes(node) && cluster.isQuorum(cluster.connected);
  const hasCaughtUp = () => node.process === "running" && (node.height ?? -1) >= Math.max(goal, cluster.top - 1);
  const hasFailed = () => node.process === "down" || node.failure !== null;
  const waitMs = hasQuorum && cluster.history.fork === null ? CATCH_UP_MS : ALONE_MS;
  await cluster.readUntil(() => hasFailed() || hasCaughtUp(), waitMs, signal);
  const { pid, height, failure, whyDown, log } = node.view;
  if (pid === null || failure !== null)
    throw new ClusterError("start-failed", `${node.name} did not start: ${failure ?? whyDown ?? "it was killed"}; see ${log}`);
  const why = hasQuorum ? `it has not caught up within ${waitMs / 1000} s` : "it reaches no quorum, so it has not caught up";
  const recovers = hasCaughtUp() ? null : why;
  cluster.tell(`${node.name} has started; ${recovers ?? `it has caught up at height ${height}`}`);
  return { pid, wasRunning, recovers };
}

/** Mistakes in a node's file that would otherwise go unnoticed. */
async function warningsAbout(cluster: Supervisor): Promise<readonly string[]> {
  const { replicas, relays, system } = cluster;
  await cluster.read(true);
  const files = filesOf(replicas.flatMap(({ pids }) => pids));
  const exposed = tcpSockets().find(({ isExposed, link }) => isExposed && files.has(link));
  const unread = replicas.find(({ process, reader }) => process === "running" && reader.problem !== null);
  const mustHaveTalked = replicas.length > 1 && (!system.idles || system.isReady !== undefined);
  return truthy([
    exposed && `other hosts can reach port ${exposed.port} of a node; make it listen only on 127.0.0.1`,
    mustHaveTalked && !relays.wasUsed && "no node has used a relay, so link faults have no effect; let them dial portTo()",
    unread && `${unread.name}: ${unread.reader.problem}`,
  ]);
}
