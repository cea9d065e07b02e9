import { liarsAllowed } from "./moment.ts";
import { type Setup, type TimedOrder, translated } from "./orders.ts";
import { isMisleading, Simulation } from "./simulation.ts";

export interface Ending {
  readonly protocol: string;
  readonly text: string;
  readonly isBad: boolean;
}

const AFTER_MS = 12_000;

/** A comparison in progress. It yields after each step, so that the page stays responsive. */
export type Comparison = Generator<undefined, readonly Ending[]>;

/** Yields after every simulated step, so that the page stays responsive. */
export function* compare(setup: Setup, orders: readonly TimedOrder[], protocols: readonly string[]): Comparison {
  const endings: Ending[] = [];
  // Count the reader's liars, because fewer of them lie in a protocol that lacks their lie.
  const liars = new Set(
    orders.flatMap(({ order }) => (order.kind === "byzantine" && order.behaviour !== null ? order.replicas : [])),
  );
  for (const protocol of protocols) {
    const own = { ...setup, protocol };
    const simulation = new Simulation(own, false);
    yield;
    for (const { at, order } of translated(orders, own)) {
      for (; simulation.cluster.nextDue < at; simulation.step()) yield;
      simulation.obey(at, order);
    }
    const end = (orders.at(-1)?.at ?? 0) + AFTER_MS;
    for (; simulation.cluster.nextDue < end; simulation.step()) yield;
    endings.push({ protocol, ...verdictOn(simulation, liars.size) });
  }
  return endings;
}

function verdictOn({ run, cluster, isAnswered }: Simulation, liars: number) {
  if (run.disagreement !== null) return { text: "replicas disagree", isBad: true };
  if (cluster.judge().violations.some(isMisleading)) return { text: "a client was misled", isBad: true };
  const agreement = liars > liarsAllowed(run.facts) ? "safe so far" : "all agree";
  return { text: isAnswered ? agreement : `${agreement}, no answer`, isBad: false };
}
