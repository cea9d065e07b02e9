import { connect, createServer, type Socket } from "node:net";
import { type FaultEffects, LinkEffects } from "@bft/basics/pass/fault-watch";
import { SOUND_LINK, sameFault } from "@bft/net";
import { type LinkChange, LOOPBACK, listening, portBusy } from "@bft/replica";
import { changedFault } from "@bft/replica/process";
import type { Cluster, Node, NodeSystem } from "../interface.ts";
import type { NodesView } from "../view.ts";
import { Diallers } from "./diallers.ts";
import type { NodeProcess } from "./node-process.ts";
import { pipe } from "./pipe.ts";
import { filesOf, tcpSockets } from "./sockets.ts";

const JOIN_EVERY_MS = 250;
const CONNECTIONS_MAX = 256;
const OPTIONS = { noDelay: true, allowHalfOpen: true };

/** Says which directions stay open while twins are made to sign twice. */
export type Arrangement = (from: Node, to: Node) => boolean;

type Connection = Readonly<{ ends: readonly NodeProcess[]; flush(): void; close(): void }>;

const ONLY_RELAYS = "switch off the discovery of peers, and let the nodes dial only the relays of portTo()";

export const UNUSED_RELAYS = "no node has used a relay, so link faults have no effect; let them dial portTo()";

/** Carries all bytes between the nodes. A twin has the link faults of its replica, and no link to that replica. */
export class Relays {
  readonly #nodes: readonly NodeProcess[];
  readonly #connections = new Set<Connection>();
  /** By sender and receiver. */
  readonly #faults;
  readonly #effects = new LinkEffects();
  #arrangement: Arrangement | null = null;
  /** False as long as no node has used a relay. */
  wasUsed = false;

  constructor(nodes: readonly NodeProcess[], { replicas }: Cluster) {
    this.#nodes = nodes;
    this.#faults = replicas.map(() => replicas.map(() => SOUND_LINK));
  }

  get links(): NodesView["links"] {
    return this.#faults.flatMap((row, from) =>
      row.flatMap((fault, to) => (sameFault(fault, null) ? [] : { ...fault, from, to })),
    );
  }

  /** The chunks of bytes that faults have held back. */
  get effects(): FaultEffects {
    return { links: this.#effects.all, lies: [], bypass: this.#bypass() };
  }

  /** Names a connection that no fault can reach. Only Linux tells, and only about connections that are open now. */
  #bypass(): string | undefined {
    const peerAt = (port: number) => this.#nodes.find(({ node }) => node.peerPort === port);
    const toPeers = tcpSockets().filter(({ remotePort }) => peerAt(remotePort) !== undefined);
    const direct = this.#nodes.flatMap((from) => {
      const files = toPeers.length > 0 && from.pids.length > 0 ? filesOf(from.pids) : null;
      const peers = toPeers.flatMap(({ link, remotePort }) => (files?.has(link) ? (peerAt(remotePort) ?? []) : []));
      return peers.filter((to) => to !== from).map((to) => `${from.name} has dialled ${to.name} directly`);
    });
    return direct[0] && `${direct[0]}, so link faults miss that connection; ${ONLY_RELAYS}`;
  }

  async open(wiring: NodeSystem["wiring"], { portTo }: Cluster): Promise<void> {
    if (wiring === "joined") return void setInterval(() => this.#joinAll(), JOIN_EVERY_MS);
    const diallers = new Diallers(this.#nodes);
    for (const to of this.#nodes) {
      if (wiring === "shared") await this.#listen(portTo(to.node, to.node), to, (socket) => diallers.of(socket));
      else for (const from of this.#nodes) await this.#listen(portTo(from.node, to.node), to, () => from);
    }
  }

  change(from: number, change: LinkChange): void {
    this.#faults[from] = (this.#faults[from] ?? []).map((fault, to) => changedFault(fault, to, change) ?? SOUND_LINK);
    for (const { flush } of this.#connections) flush();
  }

  arrange(arrangement: Arrangement | null): void {
    this.#arrangement = arrangement;
    for (const { flush } of this.#connections) flush();
  }

  /** A cut link would otherwise keep the connections of a process that has ended. */
  disconnect(node: NodeProcess): void {
    for (const { ends, close } of this.#connections) if (ends.includes(node)) close();
  }

  #faultOf({ node: from }: NodeProcess, { node: to }: NodeProcess) {
    const fault = this.#faults[from.replica]?.[to.replica] ?? SOUND_LINK;
    return from !== to && this.#arrangement?.(from, to) === false ? { ...fault, cut: true } : fault;
  }

  async #listen(port: number, to: NodeProcess, diallerOf: (socket: Socket) => NodeProcess | undefined): Promise<void> {
    const server = createServer(OPTIONS, (socket) => {
      const from = to.process === "down" ? undefined : diallerOf(socket);
      if (from === undefined || (from !== to && from.node.replica === to.node.replica)) return void socket.destroy();
      const { close } = this.#connect(from, socket, to, dial(to));
      // Nodes keep dialling through a cut link. The attempts that they give up must not pile up.
      socket.on("end", () => this.#faultOf(from, to).cut && close());
    });
    server.maxConnections = CONNECTIONS_MAX;
    await listening(server.listen(port, LOOPBACK)).catch((error: unknown) => {
      throw portBusy(String(port), error, "a relay needs it, so stop that program");
    });
  }

  #joinAll(): void {
    const up = this.#nodes.filter(({ isUp }) => isUp);
    for (const a of up) {
      const peers = new Set([...this.#connections].flatMap(({ ends }) => (ends.includes(a) ? ends : [])));
      for (const b of up) {
        if (a.node.replica >= b.node.replica || peers.has(b) || this.#faultOf(a, b).cut || this.#faultOf(b, a).cut) continue;
        const [one, other] = [dial(a), dial(b)];
        const { close } = this.#connect(a, one, b, other);
        for (const socket of [one, other]) socket.on("end", close);
      }
    }
  }

  #noteBytes({ node: from }: NodeProcess, { node: to }: NodeProcess): void {
    const { cut, delayMs, jitterMs } = this.#faults[from.replica]?.[to.replica] ?? SOUND_LINK;
    if (cut || delayMs + jitterMs > 0) this.#effects.add(from.replica, to.replica, "");
  }

  #connect(a: NodeProcess, one: Socket, b: NodeProcess, other: Socket): Connection {
    const forth = pipe(one, other, () => this.#faultOf(a, b));
    const back = pipe(other, one, () => this.#faultOf(b, a));
    one.on("data", () => this.#noteBytes(a, b));
    other.on("data", () => this.#noteBytes(b, a));
    const connection = {
      ends: [a, b],
      flush() {
        forth();
        back();
      },
      close() {
        one.destroy();
        other.destroy();
      },
    };
    this.wasUsed = true;
    this.#connections.add(connection);
    for (const socket of [one, other])
      socket.on("close", () => one.destroyed && other.destroyed && this.#connections.delete(connection));
    return connection;
  }
}

function dial({ node }: NodeProcess): Socket {
  return connect({ host: LOOPBACK, port: node.peerPort, ...OPTIONS });
}
