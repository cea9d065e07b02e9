import { encodeNode, range, type SeqNum, treeOf, WIRE_LIMITS } from "@bft/core";
import { claimOf, type StateNodes } from "@bft/core/pbft";
import { otherDigest, type PbftBehaviour, type PbftLiar, type PbftLies } from "./tools.ts";

type Nodes = StateNodes["nodes"];

/** In bytes. Even the largest padding fits into a frame of 8 MiB. */
const PADDING = [1 << 12, 1 << 16, 1 << 20, 4 << 20];

export const CHECKPOINT: PbftLies = {
  "wrong-checkpoint": {
    summary: "signs checkpoints with the digest of a state that nobody has",
    holds: "a checkpoint is stable only when a quorum signed the same digest, so the right one becomes stable without it",
    create: (liar) => liar.rewriting({ checkpoint: (truth) => ({ ...truth, stateDigest: otherDigest(truth.stateDigest) }) }),
  },
  "far-checkpoint": {
    summary: "claims to be far ahead, with checkpoints for sequence numbers that nobody has reached, signed only by itself",
    holds: "f replicas alone cannot move a window or start a state transfer",
    create: (liar) =>
      liar.rewriting({
        checkpoint(truth) {
          const far = { ...truth, seq: farFrom(liar, truth.seq) };
          return [far, { kind: "stable-checkpoint", checkpoints: [claimOf(liar.sign(far))] }];
        },
        status(truth) {
          const seq = farFrom(liar, truth.stableSeq);
          return { ...truth, lastExecuted: seq, stableSeq: seq };
        },
      }),
  },
  "wrong-chunks": {
    summary: "answers a state transfer with nodes of another state, or with one flipped bit",
    holds: "each node must have the digest that its parent names, so the right state arrives from the others",
    create(liar) {
      const { random, ports } = liar;
      const lie = encodeNode(treeOf([["s/a", "lie"]]), ports.hash);
      const falsified = (bytes: Uint8Array) => {
        if (random.chance(0.5)) return lie;
        const bit = random.below(8 * bytes.length);
        return bytes.map((byte, index) => (index === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
      };
      return givingNodes(liar, (nodes) => nodes.map(({ path, bytes }) => ({ path, bytes: falsified(bytes) })));
    },
  },
  "short-chunks": {
    summary: "answers a state transfer with missing or truncated nodes",
    holds: "the replica asks the next one for missing nodes until the state is complete",
    create: (liar) =>
      givingNodes(liar, (nodes) =>
        liar.random.chance(0.5)
          ? nodes.slice(0, liar.random.below(nodes.length))
          : nodes.map(({ path, bytes }) => ({ path, bytes: bytes.slice(0, liar.random.below(bytes.length)) })),
      ),
  },
  "huge-chunks": {
    summary: "answers a state transfer with nodes of several megabytes, or with hundreds of unrequested ones",
    holds: "unrequested nodes are discarded, memory stays bounded, and the right state arrives",
    create: (liar) =>
      givingNodes(liar, (nodes) => {
        const [first, ...others] = nodes;
        if (liar.random.chance(0.5)) {
          const padding = liar.random.pick(PADDING);
          if (first === undefined) return nodes;
          const bytes = new Uint8Array(first.bytes.length + padding);
          bytes.set(first.bytes);
          return [{ path: first.path, bytes }, ...others];
        }
        const bytes = first?.bytes.slice(0, 1024) ?? new Uint8Array(0);
        const more = Math.max(0, WIRE_LIMITS.pathsMax - nodes.length);
        return [...nodes, ...range(more).map((i) => ({ path: `z${i}`, bytes }))];
      }),
  },
  "stalled-chunks": {
    summary: "never answers a state transfer, and is honest otherwise",
    holds: "the next request goes to another replica, so the transfer takes only one status interval longer",
    create: (liar) => liar.omitting(["state-nodes"]),
  },
};

function givingNodes(liar: PbftLiar, lie: (nodes: Nodes) => Nodes): PbftBehaviour {
  return liar.rewriting({ "state-nodes": (truth) => ({ ...truth, nodes: lie(truth.nodes) }) });
}

/**
 * A multiple of the checkpoint interval K: just beyond the window L = 2K, far beyond it, or the largest possible one.
 */
function farFrom({ config, random }: PbftLiar, seq: SeqNum): SeqNum {
  const interval = config.checkpointInterval;
  const last = Math.floor(Number.MAX_SAFE_INTEGER / interval);
  const steps = Math.floor(seq / interval) + random.pick([3, 1_000_000, last]);
  return (Math.min(steps, last) * interval) as SeqNum;
}
