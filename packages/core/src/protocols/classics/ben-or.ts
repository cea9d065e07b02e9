/**
 * Ben-Or, "Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols", PODC 1983, protocol B.
 * It assumes n > 5f, a coin for each replica, that a receiver knows who speaks, and that messages between correct
 * replicas arrive some time. It decides with probability 1, but within no fixed number of phases.
 */
import type { Classic, Value } from "../../runtime/classic/interface.ts";

const messages = { vote: { value: "value" }, propose: { value: "value | null" } } as const;
const values = [0, 1];

export default {
  title: "Ben-Or",
  problem: "agreement",
  values,
  replicas: (faults) => 5 * faults + 1,
  rounds: () => 2,
  waitsFor: ({ replicas, faults }) => replicas - faults,
  messages,
  start(replica) {
    const { replicas: n, faults: f } = replica;
    const my = replica.remember({ value: replica.input as Value | null, hasDecided: false });
    const valueWithMoreThan = (count: number, kind: "vote" | "propose") =>
      values.find((value) => replica.heard({ kind, value }).size > count) ?? null;

    return {
      send(round) {
        // A replica that has no value tosses its coin.
        if (round === 1) replica.tell({ kind: "vote", value: my.value ?? replica.coin() });
        if (round === 2) replica.tell({ kind: "propose", value: my.value });
        // Unlike in the paper, a replica stops: all others decide at most one phase after it.
        if (round === 2 && my.hasDecided) replica.stop();
        my.value = null;
      },
      receive(round) {
        // Two such groups share a correct replica, so correct replicas never propose different values.
        if (round === 1) my.value = valueWithMoreThan((n + f) / 2, "vote");
        if (round === 2) {
          // One of f+1 replicas is correct.
          my.value = valueWithMoreThan(f, "propose");
          // Each other replica hears more than f of these proposals, and votes for their value in the next phase.
          const decision = valueWithMoreThan((n + f) / 2, "propose");
          if (decision !== null) replica.output(decision);
          my.hasDecided = decision !== null;
        }
      },
    };
  },
} satisfies Classic<typeof messages>;
