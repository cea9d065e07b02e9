import { range } from "@bft/core";
import { CALM, drawPlan, type Pins, type Plan } from "@bft/sim";

/** Enough requests for each replica to lead, on links that are far faster than the timeout. */
const FAULTLESS: Pins = {
  ...CALM,
  mode: "random",
  scene: "none",
  size: "small",
  clients: 2,
  requests: 6,
  "delay-ms": 2,
  "timeout-ms": 1_000,
};
const SEEDS = [1, 2];

/** Runs in which nobody lies or stops, and each message arrives in time. */
export function faultlessPlans(fixed: Pins): readonly Plan[] {
  const plans = SEEDS.map((seed) => drawPlan(seed, { ...FAULTLESS, ...fixed }));
  // Even a calm plan can end with only a quorum of the replicas.
  return plans.map((plan) => ({ ...plan, heal: { ...plan.heal, core: range(plan.replicas), deaf: [], mute: [] } }));
}
