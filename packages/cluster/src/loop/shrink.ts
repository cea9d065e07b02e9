import { distinct, range, sum, truthy } from "@bft/core";
import { type Episode, type Move, type Plan, tellsLie } from "./steps.ts";

const partsOf = ({ moves, stayDown }: Episode) => moves.length + Math.min(1, stayDown.length);

const destroysData = (move: Move) =>
  move.some((step) => (step.kind === "kill" ? step.powerFailure : "wipe" in step && step.wipe));

/** The number of its faults. The replicas that stay down in an episode count as one. */
export function sizeOf({ episodes }: Plan): number {
  return sum(episodes, partsOf);
}

/** The plan with only those faults whose position, from 0 on, `isKept`. */
function keeping(plan: Plan, isKept: (position: number) => boolean): Plan {
  const episodes = plan.episodes.map(({ moves, stayDown }, index) => {
    const first = sum(plan.episodes.slice(0, index), partsOf);
    return { moves: moves.filter((_, nth) => isKept(first + nth)), stayDown: isKept(first + moves.length) ? stayDown : [] };
  });
  return { ...plan, episodes: episodes.filter((episode) => partsOf(episode) > 0) };
}

/**
 * Smaller plans, the boldest first: a lie with which the run has ended, the last fault that has destroyed data of the
 * processes that have `failed`, their last fault of any kind, the last episode alone, and then the plan without a half,
 * a quarter, and so on.
 */
export function* smallerPlans(plan: Plan, failed: readonly number[] = []): Generator<Plan> {
  const size = sizeOf(plan);
  const hits = (move: Move) => move.some((step) => "replicas" in step && step.replicas.some((id) => failed.includes(id)));
  const suspects = size > 1 ? (plan.episodes.at(-1)?.moves.filter(hits) ?? []) : [];
  const last = plan.episodes.at(-1)?.moves.at(-1);
  const lie = size > 1 && last !== undefined && tellsLie(last) && last;
  for (const move of distinct(truthy([lie, suspects.findLast(destroysData), suspects.at(-1)])))
    yield { ...plan, episodes: [{ moves: [move], stayDown: [] }] };
  if (plan.episodes.length > 1) yield { ...plan, episodes: plan.episodes.slice(-1) };
  for (let length = Math.ceil(size / 2); length >= 1; length = Math.floor(length / 2))
    for (const part of range(Math.ceil(size / length))) yield keeping(plan, (position) => Math.floor(position / length) !== part);
}
