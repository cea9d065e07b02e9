import type { Socket } from "node:net";
import { getOrCreate } from "@bft/core";
import { filesOf, filesOfProcesses, tcpSockets } from "./sockets.ts";

/** After this time, another connection might have the same ports. */
const FRESH_MS = 3_000;
/** The link of a socket that its process has closed. */
const CLOSED = "socket:[0]";

type Files = ReturnType<typeof filesOf>;

/**
 * Tells which node has opened a connection. Reading the host's sockets is slow, and nodes that wait dial again. So one
 * reading serves all connections that were waiting by then; otherwise, a busy relay would never catch up.
 */
export class Diallers<Node extends { readonly pids: readonly number[] }> {
  readonly #nodes: readonly Node[];
  readonly #ofLeaders = new Map<Node, Files>();
  readonly #ofGroups = new Map<Node, Files>();
  /** The link of each socket, by its two ports. */
  #links = new Map<string, string>();
  #readAtMs = 0;

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
  }

  of({ localPort, remotePort }: Socket): Node | undefined {
    if (remotePort === undefined) return undefined;
    const ports = `${remotePort} ${localPort}`;
    if (!this.#links.has(ports) || performance.now() - this.#readAtMs > FRESH_MS) this.#read();
    const link = this.#links.get(ports);
    if (link === undefined || link === CLOSED) return undefined;
    const ownerBy = (known: Map<Node, Files>, files: typeof filesOf) =>
      this.#nodes.find((node) => node.pids.length > 0 && getOrCreate(known, node, () => files(node.pids)).has(link));
    // Usually the leader of a group dials. Finding its other members means reading all processes of the host.
    return ownerBy(this.#ofLeaders, filesOfProcesses) ?? ownerBy(this.#ofGroups, filesOf);
  }

  #read(): void {
    this.#links = new Map(tcpSockets().map(({ port, remotePort, link }) => [`${port} ${remotePort}`, link]));
    this.#ofLeaders.clear();
    this.#ofGroups.clear();
    this.#readAtMs = performance.now();
  }
}
