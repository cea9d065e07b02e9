import { range, without } from "@bft/core";
import { ask, cutClient, HEAL_LINKS, kill, killAll, lag, part, restart } from "@bft/sim/program";
import { BACKUPS, FOUR, HASTIER, IN_STEPS, rule, rules, type Script, SEVEN, STEADY, STEP_MS, searched, test } from "./script.ts";
import { lastWords, secretDecision, unknownRequest } from "./situations.ts";

export const ALL_COME_BACK = [
  test("all at the same time", { points: 4 }, [
    rules("What was decided is on a disk.", range(4), (world) => {
      const time = world.random.below(800);
      for (const id of FOUR) killedAndBack(world, id, time, time + 300);
    }),
  ]),
  test("written down before it is said", { points: 3 }, [
    rules("A replica saves what was prepared before it says so.", [1, 2, 3], cutShort),
    rules("With seven replicas, too.", [1, 2, 3], (world, effects) => cutShort(world, effects, 2, [1, 2])),
    // The first primary is cut off. In the next view, only replica 1 executes a request, and dies.
    // Replicas 2 and 3 restart.
    // Then the old primary is back, with another request.
    rule("A replica that comes back is still in its view.", (world) => {
      world.has({ network: IN_STEPS });
      world.at(0, part([0], BACKUPS), cutClient(1, 0));
      world.at(5, ask(1, "set a 1"));
      const decided = secretDecision(world, 1, [2, 3], cutClient(1, 0), killAll(BACKUPS));
      world.at(decided + 20, restart(2), restart(3));
      world.at(decided + 30, ask(0, "set a 2"));
      world.has({ endsAt: decided + 1_500 });
    }),
    // Only the primary has executed a request. All restart, and the primary proposes another request and dies.
    // Replica 3 knows only of the second request, and is the first to ask for the next view.
    rule("A primary that comes back does not use its numbers again.", (world) => {
      const decided = 50 + world.decisionMs;
      world.has({ endsAt: 2_500, network: IN_STEPS, clockRates: [1, 1, 1, HASTIER] });
      world.at(0, world.deafen([3]));
      world.at(50, ask(0, "set a 1"));
      world.missCommits(decided, [1, 2]);
      world.at(decided + 5, killAll(FOUR));
      world.at(decided + 20, HEAL_LINKS, FOUR.map(restart));
      world.at(decided + 30, ask(1, "set a 2"));
      world.at(decided + 30 + world.decisionMs - 5, kill(0));
    }),
    // The votes for a request are late. Replicas that have asked for the next view restart before the votes arrive.
    // Only the old primary hears how those replicas answer the late votes.
    rule("A replica that comes back does not vote in a view that it had left.", (world) => {
      world.has({ faults: 2, endsAt: 3_000 });
      const [backups, killed] = [without(SEVEN, 0), without(SEVEN, 0, 1)];
      const voted = unknownRequest(world) - 2 * STEP_MS;
      const complained = world.patience + 15;
      world.has({ network: { ...IN_STEPS, reorder: true } });
      world.at(voted - 5, world.deafen([1]), lag(backups, without(SEVEN, 1), complained + 5 - voted - STEP_MS));
      world.at(voted + 5, HEAL_LINKS, cutClient(1, 0));
      world.at(complained - 2, world.deafen([0]));
      world.at(complained + 1, killAll(killed));
      world.at(complained + 2, HEAL_LINKS, cutClient(1, 0), killed.map(restart));
      world.at(complained + 3, world.deafen(backups));
      world.at(complained + 7, HEAL_LINKS, cutClient(1, 0));
    }),
    // Only the primary executes a request, and dies.
    // The backups hear no more votes, ask for view 1, and restart at once.
    // Afterwards, replica 1 hears only the client of another request, so it might give that request the same number.
    rule("A replica that comes back knows whether its view had begun.", (world) => {
      const decided = lastWords(world, 1, []);
      const asked = world.patience + 15;
      world.at(decided + 6, world.deafen(BACKUPS, BACKUPS));
      world.at(asked + 3, HEAL_LINKS, cutClient(0, 1), killAll(BACKUPS));
      world.at(asked + 20, BACKUPS.map(restart));
      world.has({ endsAt: asked + 1_500 });
    }),
    // Replica 0 misses view 1, in which only the witness learns that a request was prepared. All backups are killed.
    // The two other backups restart.
    // If they begin view 1 again, only replica 0 executes another request there, and dies.
    // Then the witness restarts. Replica 2 leads view 2, and hears its own view change first.
    rules("A view that has begun does not begin again after a restart.", [2, 3], (world, witness) => {
      const rest = without(BACKUPS, witness);
      const unheard = [0, ...rest].map((id) => cutClient(1, id));
      // This world must deliver repeated messages, because the replicas ask for the same view again after their
      // restart.
      world.has({ network: STEADY, clockRates: [1, 1, HASTIER, 1] });
      world.at(0, part([0], BACKUPS), cutClient(1, 0));
      world.at(5, ask(1, "set a 1"));
      const decided = world.executes(witness);
      world.missPrepares(decided, rest);
      world.at(decided - 5, HEAL_LINKS, unheard, killAll(BACKUPS));
      world.at(decided + 10, rest.map(restart));
      world.at(decided + 30, ask(0, "set a 2"));
      world.has({ endsAt: decided + 4 * world.viewChanged });
      const executed = secretDecision(world, 0, rest, kill(0), restart(witness));
      // Allow extra time: the timeouts have grown with each view change, and one of the next views has a dead leader.
      world.has({ endsAt: executed + 100, withinMs: 10_000 + 20 * world.patience });
    }),
    // Replica 1 begins view 1, but the others hear of that only after they have asked for view 2.
    // The start of view 2 is late too.
    // Meanwhile, replicas 0 and 3 restart.
    // Then they hear both starts, one after the other, each with a different request.
    rule("A replica that comes back knows the last view that it has asked for.", (world) => {
      const begins = world.patience + 20;
      world.has({ endsAt: 4 * world.viewChanged, network: { ...IN_STEPS, reorder: true }, clockRates: [1, 0.1, 1, 1] });
      world.at(0, cutClient(0, 2), world.deafen(BACKUPS, [0]));
      world.at(5, ask(0, "set a 1"));
      world.at(6, ask(1, "set a 2"));
      world.at(begins - 10, HEAL_LINKS, cutClient(0, 2));
      world.at(begins, part([1], [0, 2, 3]));
      const third = world.executes(2) - (world.decisionMs - STEP_MS);
      world.at(begins, lag([1], [0, 2, 3], third + 10 - begins));
      world.at(third - 5, lag([2], [0, 1, 3], 100), kill(0), kill(3));
      world.at(third + 15, lag([0, 1, 3], [0, 1, 3], 0), restart(0), restart(3));
      world.has({ endsAt: third + 200 });
    }),
    // If replica 3 skips a view at each restart, it is far ahead when replica 0 dies and the other two need its vote.
    rule("A replica that comes back again and again does not run ahead of the others.", (world) => {
      world.at(5, ask(0, "set a 1"));
      for (let time = 100; time < 700; time += 50) {
        world.at(time, kill(3));
        world.at(time + 10, restart(3));
      }
      world.at(900, kill(0));
      world.at(950, ask(1, "set a 2"));
    }),
    searched("The search finds no violation, whoever is killed in between.", 1, { runs: 30, liars: 0, restarts: 0.7 }),
  ]),
  test("one after the other", { points: 3 }, [
    rules("Whoever comes back can help the others at once.", range(3), (world) => {
      world.has({ endsAt: 3_000 });
      for (const id of FOUR) killedAndBack(world, id, 700 * id + 50, 700 * id + 400);
    }),
  ]),
];

/** The replica is killed at some point of its work, and loses some of what it has just saved. */
function killedAndBack(world: Script, replica: number, time: number, back: number): void {
  world.has({ network: { reorder: true } });
  world.at(time, kill(replica, world.random.below(8), world.random.below(3)));
  world.at(back, restart(replica));
}

/** Like `lastWords`, but each voter is killed while it votes, after `effects` more actions, and starts again. */
function cutShort(world: Script, effects: number, faults = 1, deaf: readonly number[] = []): void {
  const decided = lastWords(world, faults, deaf);
  for (const voter of without(world.all, 0, ...deaf)) {
    world.at(decided - 15, kill(voter, effects));
    world.at(decided + 6, kill(voter));
    world.at(decided + 20, restart(voter));
  }
}
