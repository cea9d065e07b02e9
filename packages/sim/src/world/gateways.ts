import { Random } from "@bft/basics/random";
import { estimatedTime, range, stakeIn, stakeOfOne } from "@bft/core";
import type { World } from "./world.ts";

const GATEWAYS = 8;
const DAY_MS = 86_400_000;
/** Correct clocks differ from the true time by up to this much. */
const SKEW_MS = 100;
/** An estimate that is further off than this has believed a wrong clock. */
const TOLERANCE_MS = 1_000;

/**
 * Gateways start at random moments of a run, and ask the replicas for the time. Some replicas don't answer in time.
 * Liars say what they like. Where nobody lies, one replica has a wrong clock.
 * The gateways send no messages, so they don't change the run.
 */
export function startGateways(world: World): void {
  const { plan, scheduler } = world;
  if (!Number.isFinite(plan.heal.at)) return;
  const random = new Random(plan.seed, "gateways");
  for (const _ of range(GATEWAYS)) scheduler.at(random.next() * plan.heal.at, () => askForTime(world, random));
}

function askForTime(world: World, random: Random): void {
  const { members, system } = world.clusters.latest;
  const replicas = members.slice(0, system.replicas);
  const liars = replicas.filter(({ isLying }) => isLying);
  const wrong = liars.length > 0 ? liars : [random.pick(replicas)];
  if (stakeIn(system, wrong, ({ id }) => id) > system.faults) return;
  const answering = replicas.filter(({ up }) => up && random.chance(0.8));
  const errors = answering.map((replica) => (2 * random.next() - 1) * (wrong.includes(replica) ? DAY_MS : SKEW_MS));
  const stakes = answering.map(({ id }) => stakeOfOne(system, id));
  const error = estimatedTime(errors, system, stakes);
  if (error === null || Math.abs(error) <= TOLERANCE_MS) return;
  const what = `has a wrong clock, and has made a gateway believe a time that is ${Math.round(Math.abs(error) / 1000)} s off`;
  world.violated(wrong[0]?.id ?? 0, { checker: "agreed-time", what });
}
