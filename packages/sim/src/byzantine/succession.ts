import { type Claimed, digestOfOrder, type End, type MessageBase, type Signed, type Successor, successorOf } from "@bft/core";
import type { Lies } from "./lie.js";

const occasion = { needs: "new-members", share: 0 } as const;

/** Lies for the time when a new cluster replaces the old one (core/src/replication/succession.ts). */
export const SUCCESSION_LIES = {
  "false-end": {
    summary:
      "says that its cluster ended with another state, number or order; its proofs have too few signatures, or repeat some",
    occasion,
    create(liar) {
      const { random, config, ports } = liar;
      const digest = () => ports.hash(Uint8Array.of(random.below(256)));
      const falsified = (end: End): End => {
        const lies = [{ seq: end.seq + 1 }, { seq: Math.max(1, end.seq - 1) }, { stateDigest: digest() }, { order: digest() }];
        return { ...end, ...random.pick(lies) } as End;
      };
      const weakened = ({ ends, ...proof }: Successor): Successor => {
        const [first, ...others] = ends as readonly [Claimed<End>];
        return { ...proof, ends: random.chance(0.5) ? others : [first, ...others.map(() => first)] };
      };
      const lie = liar.replacing(({ message }, to) => {
        const truth = liar.sign(message);
        const deceived = to.filter(() => random.chance(0.5));
        if (message.kind === "end") return liar.split(to, truth, deceived, liar.sign(falsified(message as End)));
        return message.kind === "successor" ? liar.split(to, truth, deceived, liar.sign(weakened(message as Successor))) : null;
      });
      /** Claims that the cluster has ended, although nobody has ordered that. */
      const invented = () => {
        const stay = liar.others.filter(() => random.chance(0.8));
        const order = JSON.stringify({ replicas: config.replicas, faults: config.faults, stay, about: "a lie" });
        const seq = random.below(50);
        const end = liar.sign({ kind: "end", seq, stateDigest: digest(), order: digestOfOrder(order, ports) } as End);
        const signed = liar.sign<MessageBase>(successorOf(order, Array<Signed<End>>(liar.quorums.quorum).fill(end)));
        return [...liar.send(liar.others, signed), { kind: "reply" as const, to: random.below(config.clients) as never, signed }];
      };
      return (input, honest) => [...lie(input, honest), ...(random.chance(0.01) ? invented() : [])];
    },
  },
  "earlier-cluster": {
    summary: "repeats messages from before a change of the members, unchanged or signed again",
    occasion,
    create(liar) {
      const { random, others, context } = liar;
      const { earlier = [] } = context;
      return (_input, honest) => {
        if (earlier.length === 0 || !random.chance(0.3)) return honest;
        const old = random.pick(earlier);
        // The signed messages inside `old` keep their signatures from before the change.
        const signed = random.chance(0.3) ? old : liar.sign(old.message, old.attachment);
        return [...honest, ...liar.send([random.pick(others)], signed)];
      };
    },
  },
} satisfies Readonly<Record<string, Omit<Lies[string], "holds">>>;
