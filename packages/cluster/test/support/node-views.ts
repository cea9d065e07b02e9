import { range } from "@bft/core";
import { SOUND_LINK } from "@bft/net";
import type { NodesView, NodeView } from "@bft/nodes";
import { stoppedView } from "../../src/model/nodes.ts";

export const DOWN = { process: "down", height: null } as const;
export const HALTED = { failure: "panic", hasHalted: true } as const;
export const EVIDENCE = { kind: "evidence", replica: 1, height: 7, block: 9 } as const;
export const FORK: NodesView["fork"] = {
  kind: "conflict",
  height: 9,
  sides: [
    { replica: 2, hash: "aaaa" },
    { replica: 3, hash: "bbbb" },
  ],
};

/** Four replicas at height 12, each with its changes. Further entries are twins. */
export function viewOf(changes: readonly Partial<NodeView>[] = [], more: Partial<NodesView> = {}): NodesView {
  const well = { process: "running", pid: 1, height: 12, position: null, failure: null, problem: null, log: "node.log" } as const;
  const health = { hasHalted: false, whyDown: null, isReady: true };
  const nodes = range(Math.max(4, changes.length)).map((id) => ({
    replica: id,
    isTwin: id > 3,
    ...well,
    ...health,
    ...changes[id],
  }));
  return { ...stoppedView(4), isRunning: true, nodes, ...more };
}

export function cutsBetween(senders: readonly number[], receivers: readonly number[]): NodesView["links"] {
  return senders.flatMap((from) => receivers.map((to) => ({ ...SOUND_LINK, cut: true, from, to })));
}
