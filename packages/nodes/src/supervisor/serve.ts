import type { Socket } from "node:net";
import { ClusterError, type ClusterErrorCode, reasonOf } from "@bft/basics/errors";
import type { KillOptions, RestartOptions } from "@bft/basics/faults";
import { truthy } from "@bft/core";
import { type LinkChange, readJsonLines, writeJsonLine } from "@bft/replica";
import type { Turn } from "../interface.ts";
import { killAt } from "../kill-at.ts";
import { examine } from "./examine.ts";
import { operationFor, query } from "./load.ts";
import { UNUSED_RELAYS } from "./relays.ts";
import { endCopies, requireParts, restart } from "./restart.ts";
import { filesOf, tcpSockets } from "./sockets.ts";
import { type SubmitRequest, submit } from "./submit.ts";
import type { Supervisor } from "./supervisor.ts";
import { endLie, type LieRequest, tellLie } from "./tell-lie.ts";
import { signTwice, type TwinsRequest } from "./twins.ts";

const ALIVE_EVERY_MS = 1_000;

/** What commands can ask the supervisor. `signal` is aborted when the command has ended. */
function questionsTo(cluster: Supervisor, signal: AbortSignal) {
  return {
    async look(_: null) {
      await cluster.read(true);
      return cluster.view;
    },
    warnings: (_: null) => warningsAbout(cluster),
    effects: (_: null) => cluster.relays.effects,
    toldLies: (_: null) => cluster.appLies.told,
    sample: (_: null) => cluster.sample(),
    operation: ({ replica, turn }: { replica: number; turn: Turn }) => operationFor(cluster, replica, turn),
    query: ({ replica, operation }: { replica: number; operation: string }) => query(cluster, replica, operation),
    submit: (request: SubmitRequest) => submit(cluster, request, signal),
    examine: (withinMs: number) => examine(cluster, withinMs, signal),
    killPoints: (replica: number) => cluster.replica(replica).killPoints,
  };
}

type Order<Options> = Readonly<{ replica: number; options: Options }>;

/** The requests that start or end a fault. */
function faultRequestsTo(cluster: Supervisor, signal: AbortSignal) {
  return {
    async killReplica({ replica, options }: Order<KillOptions>) {
      if (options.only !== undefined) await requireParts(cluster.replica(replica));
      if (options.at === undefined) await cluster.beforeAnyEnds();
      const kill = () => endCopies(cluster, replica, "SIGKILL", options.only);
      return killAt({ ...cluster.replica(replica).victim, kill }, options, signal);
    },
    async restartReplica({ replica, options }: Order<RestartOptions>) {
      if (options.only !== undefined) await requireParts(cluster.replica(replica));
      return restart(cluster, replica, options, signal);
    },
    pause({ replica, isPaused }: { replica: number; isPaused: boolean }) {
      for (const node of cluster.copiesOf(replica)) node.setPaused(isPaused);
      if (isPaused) cluster.tell(`replica ${replica} is paused`, "warn", { kind: "paused", replica });
      else cluster.tell(`replica ${replica} continues`, "plain", { kind: "resumed", replica });
    },
    links(changes: readonly { from: number; change: LinkChange }[]) {
      const isFault = changes.some(({ change }) => change.kind !== "clear" && change.towards.length > 0);
      // Nodes that have decided something have talked to each other.
      if (isFault && cluster.moment.peak > 0 && !cluster.relays.wasUsed) throw new ClusterError("refused", UNUSED_RELAYS);
      for (const { from, change } of changes) cluster.relays.change(from, change);
    },
    twins: (request: TwinsRequest) => signTwice(cluster, request, signal),
    lie: (request: LieRequest) => tellLie(cluster, request, signal),
    /** Ends lies of both kinds. */
    async endLies(replicas: readonly number[]) {
      const twins = replicas.flatMap((id) => cluster.copiesOf(id)).filter(({ isTwin }) => isTwin);
      await Promise.all(twins.map((twin) => twin.end("SIGKILL")));
      for (const id of replicas) await endLie(cluster, cluster.replica(id), signal);
    },
  };
}

/** The supervisor's requests, by name. */
export type Requests = ReturnType<typeof questionsTo> & ReturnType<typeof faultRequestsTo>;

/** The last line that the supervisor writes for a request. */
export type Reply = Readonly<{ ok: true; answer: unknown } | { ok: false; code: ClusterErrorCode; message: string }>;

/** Only the owner of the cluster's folder can reach `socket`. */
export function serve(cluster: Supervisor, socket: Socket): void {
  const asking = new AbortController();
  const faults = faultRequestsTo(cluster, asking.signal);
  const requests = { ...questionsTo(cluster, asking.signal), ...faults };
  const timer = setInterval(() => writeJsonLine(socket, {}), ALIVE_EVERY_MS);
  socket.on("close", () => {
    clearInterval(timer);
    asking.abort();
  });
  readJsonLines(socket, async (line) => {
    const { command, asked } = Object(line) as { command: keyof Requests; asked: never };
    if (!Object.hasOwn(requests, command)) return void socket.destroy();
    const noteChange = () => {
      if (command in faults) cluster.faultsChangedAtMs = performance.now();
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
    mustHaveTalked && !relays.wasUsed && UNUSED_RELAYS,
    unread && `${unread.name}: ${unread.reader.problem}`,
  ]);
}
