/**
 * Oral messages, OM(f): Lamport, Shostak and Pease, "The Byzantine Generals Problem", TOPLAS 1982, §3.
 * It assumes n > 3f, synchronous rounds, and that a receiver knows who speaks. Nobody can prove what another has said.
 * Replica 0 is the commander, and the others are lieutenants. 1 means attack, and 0 retreat.
 */
import type { Classic, Value } from "../../runtime/classic/interface.ts";

// An order with `via: [0, 2]` means: "2 told me that 0 told it this value".
const messages = { order: { value: "value", via: "replicas" } } as const;
const RETREAT = 0;

export default {
  title: "Oral messages",
  problem: "broadcast",
  values: [0, 1],
  rounds: ({ faults }) => faults + 1,
  messages,
  start(replica) {
    const my = replica.remember({ orders: [{ value: replica.input, via: [] as number[] }] });
    const all = [...Array(replica.replicas).keys()];
    const othersThan = (via: number[]) => all.filter((id) => id !== replica.id && !via.includes(id));
    const ordersOf = (round: number) => my.orders.filter(({ via }) => via.length === round);

    // Step 3: the majority of an order, and of what the other lieutenants have made of it.
    function majority(via: number[], orders: Map<string, Value>): Value {
      const direct = orders.get(via.join());
      const relayed = via.length < replica.rounds ? othersThan(via).map((id) => majority([...via, id], orders)) : [];
      const votes = [direct, ...relayed];
      return votes.find((value) => votes.filter((vote) => vote === value).length > votes.length / 2) ?? RETREAT;
    }

    return {
      // Steps 1 and 2: the commander sends its order. Then each lieutenant passes on what it has just heard.
      send(round) {
        if (round === 1 && replica.id !== 0) return;
        for (const { value, via } of ordersOf(round - 1)) {
          for (const to of othersThan(via)) replica.tell({ kind: "order", value, via }, to);
        }
      },
      receive(round) {
        if (replica.id === 0) return replica.output(replica.input);
        for (const { via } of ordersOf(round - 1)) {
          const heard = replica.heard({ kind: "order", via });
          for (const from of round === 1 ? [0] : othersThan(via)) {
            my.orders.push({ value: heard.get(from)?.value ?? RETREAT, via: [...via, from] });
          }
        }
        if (round < replica.rounds) return;
        const orders = new Map(my.orders.map(({ via, value }) => [via.join(), value]));
        replica.output(majority([0], orders));
      },
    };
  },
} satisfies Classic<typeof messages>;
