// Describes toy-node.ts for `bft up --node`. --app is the path of that program.
import { setTimeout } from "node:timers/promises";
import type { Block, Node, NodeSystem } from "../../../packages/nodes/src/interface.ts";

const stateOf = (node: Node) => node.http<{ chain: Block[]; signed: string | null }>("/");

export default {
  title: "Toy",
  tolerates: "lies",
  wiring: process.env["TOY_WIRING"] === "shared" ? "shared" : "per-peer",
  defaultApp: "missing.js",
  failure: /PANIC/,
  wipe: { keeps: ["keys"] },
  setUpTwin() {},
  commands(node, { app, replicas, twins, portTo }) {
    const peers = [...replicas, ...twins].filter(({ replica }) => replica !== node.replica).map((peer) => portTo(node, peer));
    return [{ words: [process.execPath, app, node.replica, node.clientPort, node.peerPort, ...peers].map(String) }];
  },
  height: async (node) => (await stateOf(node)).chain.length,
  blockAt: async (node, height) => (await stateOf(node)).chain[height - 1] as Block,
  async submit(node, operation) {
    await node.http(`/${encodeURIComponent(operation)}`);
    for (; ; await setTimeout(50)) {
      const height = 1 + (await stateOf(node)).chain.findIndex(({ operations }) => operations?.includes(operation));
      if (height > 0) return { height };
    }
  },
  async position(node, { replicas }) {
    const { chain, signed } = await stateOf(node);
    const votes = { signed: replicas.map(({ id }) => (id === node.replica ? signed : null)) };
    return { height: chain.length + 1, round: 0, step: signed === null ? "waits" : "signed", leader: 0, votes };
  },
} satisfies NodeSystem;
