import { without } from "@bft/core";
import {
  ask,
  cut,
  cutClient,
  HEAL_LINKS,
  healLink,
  kill,
  killAll,
  lag,
  lie,
  part,
  restart,
  type UntimedActions,
} from "@bft/sim/program";
import { BACKUPS, HASTIER, IN_STEPS, type Script } from "./script.ts";

/** A delay that makes one replica's messages arrive after those of the other replicas. */
export const LATER_MS = 15;
export const CROWD = { clients: 4, requests: 16, endsAt: 400 };

/**
 * The backups hear two requests. The primary hears only the later one, and proposes it.
 * Returns the expected time of execution.
 */
export function unknownRequest(world: Script): number {
  world.has({ network: IN_STEPS });
  // The primary hears no backup either, so it can't learn of the first request from them.
  world.at(0, cutClient(1, 0), world.deafen([0]));
  world.at(5, ask(1, "set a 1"));
  world.at(42, HEAL_LINKS, cutClient(1, 0));
  world.at(50, ask(0, "set a 2"));
  return 50 + world.decisionMs;
}

/**
 * `replica` executes something, but the `deaf` replicas miss the last votes. Then the links work again.
 * Returns the time of the execution.
 */
export function secretDecision(world: Script, replica: number, deaf: readonly number[], ...then: UntimedActions): number {
  const decided = world.executes(replica);
  world.missCommits(decided, deaf);
  world.at(decided + 5, HEAL_LINKS, ...then);
  return decided;
}

/**
 * Only the primary executes a request, and by default dies.
 * The backups have voted for that request, but an older request is waiting too. The `deaf` replicas have heard nothing.
 */
export function lastWords(world: Script, faults: number, deaf: readonly number[], then: UntimedActions = [kill(0)]): number {
  world.has({ faults, endsAt: 2_500 });
  const decided = unknownRequest(world);
  for (const time of [0, 42]) world.at(time, world.deafen(deaf));
  world.missCommits(decided, without(world.all, 0));
  world.at(decided + 5, HEAL_LINKS, ...then);
  return decided;
}

/**
 * Only the first primary learns that its request was prepared, and then it is cut off.
 * In the next view, the backups execute another request.
 */
export function lonelyPrimary(world: Script): void {
  const decided = unknownRequest(world);
  world.missPrepares(decided, BACKUPS);
  world.at(decided, HEAL_LINKS, cutClient(1, 0), part([0], BACKUPS));
}

/**
 * In view 0, only replica 3 learns that a request was prepared.
 * Afterwards, replica 3 has no link to replica 1, which leads view 1.
 * So view 1 gives the same number to another request. Returns the time at which view 0 would have executed its request.
 */
export function rivals(world: Script, clockRate = HASTIER): number {
  const decided = unknownRequest(world);
  world.has({ clockRates: [1, 1, 1, clockRate] });
  world.missPrepares(decided, [0, 1, 2]);
  // The vote of replica 3 still reaches replica 1.
  world.at(decided - 15, healLink(3, 1));
  world.at(decided, HEAL_LINKS, cutClient(1, 0), world.deafen([3]), cut([3], [1]));
  world.at(12 + world.patience, HEAL_LINKS, cutClient(1, 0), part([1], [3]));
  return decided;
}

/**
 * Continues `rivals`. Only replica 0 learns that the request of view 1 was prepared. Then replica 0 is cut off.
 * So view 2 returns to the request of view 0.
 */
export function thirdView(world: Script): void {
  const second = world.executes(0);
  world.missPrepares(second, [1, 2]);
  world.at(second + 5, HEAL_LINKS, part([0], BACKUPS));
  world.has({ endsAt: second + world.viewChanged });
}

/**
 * Two copies of the primary lead different replicas, and each copy hears a different client.
 * The first copy leads the replicas in `first`.
 */
export function twoStories(world: Script, faults: number, first: readonly number[], primary = 0): void {
  world.has({ faults, twins: [primary], endsAt: 900 });
  const copy = world.all.length - 1;
  const second = without(world.all, primary, copy, ...first);
  world.at(0, part([primary], second), part([copy], first), cutClient(0, copy), cutClient(1, primary));
  world.at(10, ask(0, "set a 1"), ask(1, "set a 2"));
}

/** f replicas are away for a while, and must then execute what they have missed. */
export function absence(world: Script, faults: number, isDead: boolean): void {
  world.has({ faults, clients: 4, catchUp: true, requests: 24 });
  const away = world.all.slice(-faults);
  world.at(100, isDead ? killAll(away) : part(away, without(world.all, ...away)));
  world.at(900, isDead ? away.map(restart) : HEAL_LINKS);
}

/** Replica 3 was away. Replica 1 is the first to tell it what it has missed, and lies. */
export function falseHelp(world: Script, catchUp: boolean): void {
  absence(world, 1, false);
  world.at(900, lag([0, 2], [3], LATER_MS), lie(1, "rewrite"));
  world.has({ endsAt: 3_000, catchUp });
}

/**
 * After a view change, replica 3 is cut off while a request waits there, and its clock is much too fast.
 * With a wrong program, it keeps changing views. Then replica 0 dies, and replicas 1 and 2 need replica 3 for a quorum.
 * With `missesRequest`, the others execute that request meanwhile. Some programs must then catch up to vote again.
 */
export function neededAgain(world: Script, missesRequest: boolean): void {
  const alone = world.patience + 200;
  const back = alone + Math.max(3_000, 2 * world.patience);
  world.has({ endsAt: back + 100, clockRates: [1, 1, 1, 60] });
  world.at(0, world.deafen([0, 1, 2], [0, 3]));
  world.at(5, ask(0, "set a 1"));
  world.at(alone - 150, HEAL_LINKS);
  world.at(alone, part([3], [0, 1, 2]), missesRequest ? [] : cutClient(1, 0, 1, 2));
  world.at(alone + 50, ask(1, "set a 2"));
  world.at(back, HEAL_LINKS, kill(0));
  world.at(back + 50, ask(0, "set a 3"));
}
