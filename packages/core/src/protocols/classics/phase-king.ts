/**
 * Phase king: Berman, Garay and Perry, "Towards Optimal Distributed Consensus", FOCS 1989.
 * It assumes n > 3f, synchronous rounds, and that a receiver knows who speaks.
 * Each of f+1 phases has three rounds and another king. So one king is correct, and after its phase all agree.
 */
import type { Classic, Value } from "../../runtime/classic/interface.ts";

const messages = { vote: { value: "value" }, propose: { value: "value" }, king: { value: "value" } } as const;
const values = [0, 1];

export default {
  title: "Phase king",
  problem: "agreement",
  values,
  rounds: ({ faults }) => 3 * (faults + 1),
  messages,
  start(replica) {
    const { replicas: n, faults: f } = replica;
    const my = replica.remember({ value: replica.input, proposal: null as Value | null, isSure: false });
    const count = (kind: "vote" | "propose", value: Value) => replica.heard({ kind, value }).size;
    const kingOf = (round: number) => round / 3 - 1;

    return {
      send(round) {
        if (round % 3 === 1) replica.tell({ kind: "vote", value: my.value });
        if (round % 3 === 2 && my.proposal !== null) replica.tell({ kind: "propose", value: my.proposal });
        if (round % 3 === 0 && replica.id === kingOf(round)) replica.tell({ kind: "king", value: my.value });
      },
      receive(round) {
        // Two groups of n-f share a correct replica, so correct replicas never propose different values.
        if (round % 3 === 1) my.proposal = values.find((value) => count("vote", value) >= n - f) ?? null;
        // If one replica is sure, all have more than f proposals for its value, and so has the king.
        if (round % 3 === 2) {
          my.value = values.find((value) => count("propose", value) > f) ?? my.value;
          my.isSure = count("propose", my.value) >= n - f;
        }
        // Only a replica that is not sure obeys the king.
        if (round % 3 === 0 && !my.isSure) my.value = replica.heard({ kind: "king" }).get(kingOf(round))?.value ?? my.value;
        if (round === replica.rounds) replica.output(my.value);
      },
    };
  },
} satisfies Classic<typeof messages>;
