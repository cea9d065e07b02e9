import { protocolNamed } from "@bft/core/protocols";
import type { Order } from "@bft/sim/interactive";
import { knows, type Setup, type TimedOrder } from "./orders.js";
import { isMisleading, Simulation } from "./simulation.js";

export interface Ending {
  readonly protocol: string;
  /** Correct replicas have executed different operations. */
  readonly disagrees: boolean;
  readonly misleads: boolean;
  readonly unanswered: number;
}

const AFTER_MS = 12_000;

/** Each group lists lies that do the same harm in different protocols. */
const ALIKE: readonly (readonly string[])[] = [
  ["hide-certificates", "forget-accepted"],
  ["collude", "equivocate"],
];

/** Carries out the orders with each protocol. Yields after every simulated step, so that the page stays responsive. */
export function* compare(setup: Setup, orders: readonly TimedOrder[], protocols: readonly string[]) {
  const endings: Ending[] = [];
  for (const protocol of protocols) {
    const own = { ...setup, protocol };
    const simulation = new Simulation(own);
    yield;
    for (const { at, order } of translated(orders, own)) {
      for (; simulation.cluster.nextDue < at; simulation.step()) yield;
      simulation.obey(at, order);
    }
    const end = (orders.at(-1)?.at ?? 0) + AFTER_MS;
    for (; simulation.cluster.nextDue < end; simulation.step()) yield;
    const misleads = simulation.cluster.judge().violations.some(isMisleading);
    const { disagreement, requests } = simulation.run;
    const unanswered = requests.filter(({ answer }) => answer === null).length;
    endings.push({ protocol, disagrees: disagreement !== null, misleads, unanswered });
  }
  return endings;
}

/** Adapts the orders to `protocol`, which can have fewer replicas and different lies. */
export function translated(orders: readonly TimedOrder[], { protocol, faults }: Setup): readonly TimedOrder[] {
  const replicas = protocolNamed(protocol).replicasFor(faults);
  return orders.flatMap(({ at, order }) => {
    const same = equivalent(order, protocol, replicas);
    return same === null ? [] : { at, order: same };
  });
}

function equivalent(order: Order, protocol: string, replicas: number): Order | null {
  const exist = (ids: readonly number[]) => ids.filter((id) => id < replicas);
  if (order.kind === "partition") {
    const groups = order.groups.map(exist).filter((group) => group.length > 0);
    return groups.length === 0 || groups.some((group) => group.length === replicas) ? null : { ...order, groups };
  }
  if (!("replicas" in order)) return order;
  const ids = exist(order.replicas);
  if (ids.length === 0) return null;
  if (order.kind !== "byzantine" || order.behaviour === null) return { ...order, replicas: ids };
  const alike = ALIKE.find((lies) => lies.includes(order.behaviour ?? "")) ?? [];
  const behaviour = [order.behaviour, ...alike].find((lie) => knows(protocol, lie));
  if (behaviour === undefined) return null;
  // A protocol that lacks the lie `collude` trusts its leader. There, one liar does as much harm as several, so only the first lies.
  const isLone = order.behaviour === "collude" && behaviour !== "collude";
  return { ...order, replicas: isLone ? ids.slice(0, 1) : ids, behaviour };
}
