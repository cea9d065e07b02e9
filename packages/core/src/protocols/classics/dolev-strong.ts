/**
 * Dolev and Strong, "Authenticated Algorithms for Byzantine Agreement", SIAM Journal on Computing, 1983.
 * It assumes synchronous rounds, and signatures that all can check and nobody can forge. It tolerates any f < n.
 * A value that is accepted in round f+1 has a correct replica's signature, and that replica has passed it on to all.
 */
import type { Classic, Signature, Value } from "../../runtime/classic/interface.ts";

const messages = { chain: { value: "value", signatures: "signatures" } } as const;
const values = [0, 1];
const SENDER = 0;
const DEFAULT = 0;

export default {
  title: "Dolev-Strong",
  problem: "broadcast",
  values,
  replicas: (faults) => faults + 2,
  rounds: ({ faults }) => faults + 1,
  messages,
  start(replica) {
    const my = replica.remember({ accepted: [] as Value[], news: [] as { value: Value; signatures: Signature[] }[] });

    function accept(value: Value, signatures: readonly Signature[]) {
      my.accepted.push(value);
      my.news.push({ value, signatures: [...signatures, replica.sign(value)] });
    }

    // In round r, a value needs the signatures of r replicas, among them the sender.
    function convinces(signatures: readonly Signature[], round: number) {
      return signatures.length >= round && signatures.some(({ from }) => from === SENDER);
    }

    return {
      send(round) {
        if (round === 1 && replica.id === SENDER) accept(replica.input, []);
        for (const { value, signatures } of my.news) replica.tell({ kind: "chain", value, signatures });
        my.news = [];
      },
      receive(round) {
        for (const value of values) {
          if (my.accepted.includes(value)) continue;
          const chains = [...replica.heard({ kind: "chain", value }).values()];
          const chain = chains.find(({ signatures }) => convinces(signatures, round));
          if (chain !== undefined) accept(value, chain.signatures);
        }
        // No value, or two, prove that the sender is faulty.
        const [first = DEFAULT] = my.accepted;
        if (round === replica.rounds) replica.output(my.accepted.length === 1 ? first : DEFAULT);
      },
    };
  },
} satisfies Classic<typeof messages>;
