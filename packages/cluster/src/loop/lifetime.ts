import { without } from "@bft/core";
import { type Choices, drawPlan } from "./draw.ts";
import { type FaultName, RATES } from "./rates.ts";
import type { Episode, Plan } from "./steps.ts";

/** Where a new cluster stands in its test. Jobs count from 0, shards from 1, and `spent` is a share of the budget. */
export type Birth = Readonly<{ job: number; shard: number; spent: number }>;

/** Whether the cluster lives until the test ends. Some bugs need a great height, or show long after their fault. */
export function livesOn({ job, shard, spent }: Birth): boolean {
  const isEverySecond = (job + shard) % 2 === 0;
  return isEverySecond || spent >= RATES.youngClusters;
}

/** It draws no lie if it can have other faults, because the checks would ignore the one replica that can be wiped. */
export function drawLongPlan(seed: number, choices: Choices, notTried?: readonly FaultName[]): Plan {
  const others = without(choices.faults, "lie");
  return drawPlan(seed, { ...choices, faults: others.length > 0 ? others : choices.faults }, notTried, RATES.episodesPerLongRun);
}

/**
 * A lie, and then what is left of the plan. A plan's seed decides which replicas can be faulty for good, so the same
 * seed gives a liar among those. From then on, replicas stay down only together with that liar.
 */
export function withLieFirst(seed: number, choices: Choices, rest: readonly Episode[]): Plan {
  const { loadSeed, episodes } = drawPlan(seed, { ...choices, faults: ["lie"] }, [], [1, 1]);
  const liars = episodes.flatMap(({ moves }) => moves.flat()).flatMap((step) => (step.kind === "byzantine" ? step.replicas : []));
  const later = rest.map((each) => (liars.every((id) => each.stayDown.includes(id)) ? each : { ...each, stayDown: [] }));
  return { loadSeed, episodes: [...episodes, ...later] };
}
