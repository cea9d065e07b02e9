import type { Fault } from "@bft/basics/faults";
import type { TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Account, Ledger, rulesOf } from "@bft/observe/account";
import { type Order, quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import { stepped } from "../../src/dashboard/figure/replay.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { DashboardState } from "../../src/dashboard/state.ts";

/** Simulates these orders one after the other. A text is an operation to submit. */
export function eventsAfter(
  orders: readonly (Order | string)[],
  protocol: string,
  faults: number,
  requestMs: number,
): readonly TraceEvent[] {
  const cluster = new SimulatedCluster(quietPlan({ protocol, faults, service: "kv", seed: 1 }), { detail: true });
  cluster.runTo(protocolNamed(protocol).toleratesLies ? 10 : 3000);
  for (const order of orders) {
    cluster.obey(typeof order === "string" ? { kind: "submit", client: 0, operations: [order] } : order);
    cluster.runTo(cluster.now + (typeof order === "string" ? requestMs : 600));
  }
  return cluster.events;
}

export function accountsAfter(
  orders: readonly (Order | string)[],
  protocol = "pbft",
  faults = 1,
  requestMs = 2500,
): readonly Account[] {
  const ledger = new Ledger(rulesOf(protocol, protocolNamed(protocol).replicasFor(faults), faults));
  for (const event of eventsAfter(orders, protocol, faults, requestMs)) ledger.observe(event);
  return ledger.takeChanged().flatMap((seq) => ledger.accountOf(seq) ?? []);
}

export const lying = (behaviour: string | null, ...replicas: number[]): Fault => ({ kind: "byzantine", replicas, behaviour });
export const killing = (...replicas: number[]): Fault => ({ kind: "kill", replicas });

/** The dashboard after these orders, at the end of its replay of the newest number. */
export function showing(state: DashboardState, orders: readonly (Order | string)[]): DashboardState {
  const { protocol, faults } = state.cluster.facts;
  const news = { accounts: accountsAfter(orders, protocol, faults), gone: [] };
  const seen = reduce(state, { kind: "accounts", news, atMs: 0 }).state;
  return { ...seen, replay: { ...stepped(seen.replay, Number.POSITIVE_INFINITY), isPaused: false } };
}
