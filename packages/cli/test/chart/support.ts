import type { TraceEvent } from "@bft/core";
import type { Chart } from "@bft/observe/chart";
import type { ChartFacts, Selection } from "@bft/observe/chart/build";
import { buildChart } from "@bft/observe/chart/build";
import { CALM, drawPlan, type Pins, type Plan, simulate } from "@bft/sim";

/** A simulated run, in the form that `bft sim replay --trace` writes. */
export interface SimRun {
  readonly facts: ChartFacts;
  readonly events: readonly TraceEvent[];
}

/** Simulates a client with a few requests and four PBFT replicas. Nothing goes wrong unless `pins` or `change` says so. */
export function simRun(pins: Pins = {}, seed = 1, change: (plan: Plan) => Plan = (plan) => plan): SimRun {
  const plan = change(drawPlan(seed, { ...CALM, f: 1, clients: 1, requests: 3, reads: "ordered", ...pins }));
  const events: TraceEvent[] = [];
  simulate(plan, (event) => events.push(event));
  return { facts: { protocol: plan.protocol, replicas: plan.replicas, faults: plan.faults }, events };
}

/** @throws Error if the run does not contain the selection */
export function chartIn({ facts, events }: SimRun, selection: Selection): Chart {
  const result = buildChart(facts, selection, (observe) => events.forEach(observe));
  if (!result.ok) throw new Error(`not in the trace, which contains ${JSON.stringify(result.known)}`);
  return result.chart;
}

/** Returns a function that changes a plan: until the network heals, these replicas are cut off from the others. */
export function without(...replicas: readonly number[]): (plan: Plan) => Plan {
  return (plan) => {
    const others = Array.from({ length: plan.replicas }, (_, id) => id).filter((id) => !replicas.includes(id));
    const cut = (from: readonly number[], to: readonly number[]) => ({ at: 0, kind: "cut", from, to }) as const;
    return { ...plan, actions: [cut(replicas, others), cut(others, replicas), ...plan.actions] };
  };
}
