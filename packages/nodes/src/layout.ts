import { join } from "node:path";
import { range, stakeOfOne } from "@bft/core";
import { ClusterPaths, LOOPBACK } from "@bft/replica";
import type { NodesConfig } from "./config.ts";
import { httpOf } from "./http.ts";
import type { Cluster, Node, NodeSystem } from "./interface.ts";
import { runProgram } from "./system.ts";

// The ports of all replicas and twins come first, and then those of the relays.
const PORTS_PER_NODE = 5;

export function portCount(replicas: number, wiring: NodeSystem["wiring"]): number {
  const nodes = 2 * replicas;
  return nodes * PORTS_PER_NODE + { joined: 0, shared: nodes, "per-peer": nodes * nodes }[wiring];
}

type LayoutConfig = Pick<NodesConfig, "basePort" | "replicas" | "stakes" | "app" | "cwd" | "wiring">;

function clientPortOf({ basePort }: LayoutConfig, id: number): number {
  return basePort + id * PORTS_PER_NODE;
}

/** Where clients reach a node. */
export function addressOf(config: NodesConfig, id: number): string {
  return `${LOOPBACK}:${clientPortOf(config, id)}`;
}

export function homeOfNode(dir: string, replica: number, isTwin = false): string {
  return join(new ClusterPaths(dir).replica(replica), isTwin ? "twin" : "node");
}

/** The file that gets a node's output. */
export function logOf({ dir }: Node): string {
  return `${dir}.log`;
}

/** The folders and ports of a cluster, as a node's file sees them. */
export function layoutOf({ dir, config }: Readonly<{ dir: string; config: LayoutConfig }>, system: NodeSystem): Cluster {
  const { length } = config.replicas;
  const firstRelay = config.basePort + 2 * length * PORTS_PER_NODE;
  function nodeOf(id: number): Node {
    const replica = id % length;
    const port = clientPortOf(config, id);
    return {
      id,
      replica,
      stake: stakeOfOne(config, replica),
      dir: homeOfNode(dir, replica, id !== replica),
      clientPort: port,
      peerPort: port + 1,
      sparePorts: [port + 2, port + 3, port + 4],
      ...httpOf(port),
    };
  }
  return {
    replicas: range(length).map(nodeOf),
    twins: system.setUpTwin === undefined ? [] : range(length, length).map(nodeOf),
    app: config.app,
    cwd: config.cwd,
    portTo(from, to) {
      if (config.wiring === "joined") throw new RangeError('with the wiring "joined", nodes dial nobody, so portTo has no ports');
      return firstRelay + to.id + (config.wiring === "shared" ? 0 : from.id * 2 * length);
    },
    run: runProgram,
  };
}

/** One node that nobody runs, to see which commands a node's file would give it. */
export function layoutWithoutPorts(system: NodeSystem, app = system.defaultApp ?? ""): Cluster {
  return layoutOf({ dir: ".bft", config: { basePort: 1, replicas: [{ id: 0 }], app, cwd: ".", wiring: system.wiring } }, system);
}
