/**
 * Reliable broadcast: Bracha, "Asynchronous Byzantine Agreement Protocols", Information and Computation, 1987.
 * It assumes n > 3f, that a receiver knows who speaks, and that messages between correct replicas arrive some time.
 * Unlike in the paper, only the sender's message causes an echo, as in the textbook of Cachin, Guerraoui and Rodrigues.
 */
import type { Classic, Value } from "../../runtime/classic/interface.ts";

const messages = { initial: { value: "value" }, echo: { value: "value" }, ready: { value: "value" } } as const;
const values = [0, 1];
const SENDER = 0;

export default {
  title: "Bracha's broadcast",
  problem: "reliable broadcast",
  values,
  messages,
  start(replica) {
    const { replicas: n, faults: f } = replica;
    const my = replica.remember({ echo: false, ready: false });
    const count = (kind: "echo" | "ready", value: Value) => replica.heard({ kind, value }).size;

    function tellOnce(kind: "echo" | "ready", value: Value) {
      if (!my[kind]) replica.tell({ kind, value });
      my[kind] = true;
    }

    return {
      advance() {
        if (replica.id === SENDER) replica.tell({ kind: "initial", value: replica.input });
        for (const value of values) {
          if (replica.heard({ kind: "initial", value }).has(SENDER)) tellOnce("echo", value);
          // Two such groups share a correct replica, so correct replicas are ready for the same value.
          if (count("echo", value) > (n + f) / 2) tellOnce("ready", value);
          // One of f+1 replicas is correct.
          if (count("ready", value) > f) tellOnce("ready", value);
          // Of 2f+1 replicas, f+1 are correct, and they will make all others ready.
          if (count("ready", value) > 2 * f) replica.output(value);
        }
      },
    };
  },
} satisfies Classic<typeof messages>;
