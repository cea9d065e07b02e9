import { range, without } from "@bft/core";
import { ask, at, cut, cutClient, HEAL_LINKS, kill, lag, part, pause, resume, type UntimedAction } from "@bft/sim/program";
import { BACKUPS, FOUR, HASTIER, IN_STEPS, rule, rules, type Script, SEVEN, STEADY, STEP_MS, searched, test } from "./script.ts";
import { CROWD, lastWords, lonelyPrimary, neededAgain, rivals, secretDecision, thirdView, unknownRequest } from "./situations.ts";

/** No client may wait longer (docs/course/protocol.md). */
const WAIT_MS_MAX = 16_000;
/** After a single view change, a correct replica's timeout is much shorter than this. */
const MUCH_TOO_LONG = 14_000;

export const PRIMARY_DIES = [
  test("the others go on without it", { points: 6, promptMs: WAIT_MS_MAX }, [
    rules("If a request waits too long, the next primary takes over.", range(2), dies),
    rule("Each view gets more time than the last one.", (world) => {
      world.has({ requests: 2, network: { delayMsMin: 8, delayMsMax: 8 }, clockRates: FOUR.map(() => 40) });
      dies(world);
    }),
    // One proposal is lost, and another one after a long quiet time.
    // A wrong program keeps changing the view during that time.
    // Each change doubles its timeout, so it then waits much too long for the second proposal.
    rule("A replica stops waiting when it has what it waited for.", (world) => {
      const { patience } = world;
      const changes = Math.ceil(Math.log2(MUCH_TOO_LONG / patience));
      const again = 1_000 + patience * (2 ** changes + 2);
      world.at(5, ask(0, "set a 1"));
      // The first answers are lost, so the client repeats a request that the replicas have already executed.
      for (const id of FOUR) world.at(6, cutClient(0, id));
      lostProposal(world, 95, ask(1, "set a 2"));
      lostProposal(world, again - 5, ask(0, "set a 3"));
      world.has({ endsAt: again + 50, withinMs: 2_000 + 6 * patience });
    }),
    // Whichever replica leads next, some replica hears the votes of the new view before it hears the new leader.
    rule("Votes for a view count even if they come before it begins.", (world) => {
      world.has({ endsAt: 24_000, network: { reorder: true } });
      world.at(5, ask(0, "set a 1"));
      world.at(50, kill(0));
      world.at(50, lag([1], [3], 60), lag([2], [1], 60), lag([3], [2], 60));
      world.at(100, ask(1, "set a 2"));
    }),
    rules("A client that asks again and again does not wait longer for the next primary.", [true, false], (world, isAlone) => {
      world.has({ endsAt: 20_000, retryMs: 30 });
      world.at(100, kill(0));
      world.at(150, ask(0, "set a 1"), isAlone ? [] : ask(1, "set b 2"));
    }),
    rule("A replica that nobody answers does not go from view to view alone.", neededAgain, false),
    rule("The next primary gives each waiting request a number of its own.", (world) => {
      world.has({ ...CROWD, clients: 8 });
      world.at(0, kill(0));
    }),
    // Several proposals are lost, with quiet times in between.
    // If a program only ever doubles its timeout, clients finally wait too long.
    rule("When all is well again, the timeout becomes short again.", (world) => {
      for (const index of range(1 + Math.ceil(Math.log2(WAIT_MS_MAX / world.patience)))) {
        const time = 200 + 1_000 * index + world.patience * (2 ** index - 1);
        world.at(time - 150, ask(1, "get a"));
        lostProposal(world, time, ask(0, `set a ${index}`));
        world.has({ endsAt: time + 50 });
      }
    }),
  ]),
  test("it dies in the middle of a sentence, or is not heard", { points: 4 }, [
    rules("It does not matter how many have heard the last words of a primary.", range(4), (world) => {
      world.has({ clients: 3, requests: 9, network: { delayMsMax: 20, reorder: true } });
      world.at(world.random.below(800), kill(0, 1 + world.random.below(12)));
    }),
    // Nobody hears the primary's first proposal, but everybody hears the second one.
    // So nobody can execute anything in this view.
    rule("A number for which nobody remembers anything does not stop the next ones.", (world) => {
      world.has({ endsAt: 3_000, network: IN_STEPS });
      world.at(5, ask(0, "set a 1"));
      world.at(12, cut([0], BACKUPS));
      world.at(32, HEAL_LINKS);
      world.at(40, ask(1, "set a 2"));
    }),
    // Replica 3 misses view 1, in which only replica 1 executes the request. Then replica 0 dies.
    // The client needs f+1 answers.
    // Replica 1 is done, so it asks for no new view, and replica 2 can't begin a view alone.
    rule("A replica that has missed the beginning of a view is not left waiting.", (world) => {
      world.has({ clients: 1, network: IN_STEPS, core: BACKUPS });
      world.at(0, world.deafen(FOUR, [0]), world.deafen([3]));
      world.at(5, ask(0, "set a 1"));
      world.at(world.patience, HEAL_LINKS, world.deafen([3]));
      const decided = world.executes(1);
      world.missCommits(decided, [0, 2]);
      world.has({ endsAt: decided + 5 });
    }),
    // Replica 1 begins view 1, but the others hear of that only after view 2 has begun.
    // This world is not in the first test, because two failed views can take longer than that test lets a client wait.
    rule("Nobody goes back to an earlier view.", (world) => {
      const begins = world.patience + 20;
      world.has({ endsAt: 4 * world.viewChanged, network: { ...STEADY, reorder: true } });
      world.at(0, kill(0));
      world.at(5, ask(0, "set a 1"));
      world.at(begins + STEP_MS, HEAL_LINKS);
      const decided = world.executes(2, at(begins, cut([1], [2, 3])));
      world.at(begins, lag([1], [2, 3], decided + 50 - begins));
      world.at(decided + 100, ask(1, "set a 2"));
      world.has({ endsAt: decided + 110, withinMs: world.promptly });
    }),
  ]),
  test("what one has executed, all must execute", { points: 7 }, [
    rule("Before a replica executes, enough others know that it can.", lastWords, 1, []),
    rule("The next primary asks so many that one of them knows.", (world) => {
      lastWords(world, 2, [5, 6]);
      world.at(0, kill(1));
    }),
    // Replica 1 has heard nothing of what the other replicas have executed.
    // Then the primary dies, and replica 1 must lead.
    rule("What was executed in earlier views stays in its place.", (world) => {
      world.has({ endsAt: 300 });
      world.at(0, cutClient(0, 1), world.deafen([1]));
      world.at(5, ask(0, "set a 1"));
      world.at(200, HEAL_LINKS, kill(0));
      world.at(220, ask(1, "set a 2"));
    }),
    // In view 0, only replica 3 learns that a request was prepared, and is cut off.
    // View 1 decides another request for that number.
    // Then replica 1 dies, and replica 3 comes back with its outdated proof.
    rule("Of two requests for one number, the one of the later view can have been executed.", (world) => {
      const decided = unknownRequest(world);
      world.missPrepares(decided, [0, 1, 2]);
      world.at(decided, HEAL_LINKS, part([3], [0, 1, 2]), pause(3));
      world.at(world.viewChanged, HEAL_LINKS, resume(3), kill(1));
      world.at(world.viewChanged + 100, ask(0, "get a"));
      world.has({ endsAt: world.viewChanged + 200 });
    }),
    // The votes of view 0 arrive only after the backups have asked for view 1.
    // If a replica still counts these votes, it helps to decide a request that the new primary does not know.
    rule("Whoever has asked for a view no longer votes in earlier ones.", (world) => {
      const voted = unknownRequest(world) - 2 * STEP_MS;
      world.has({ endsAt: 3_000, network: { ...IN_STEPS, reorder: true } });
      world.at(voted - 5, world.deafen([1]), lag(BACKUPS, [0, 2, 3], world.patience + 20 - voted - STEP_MS));
      world.at(voted + 5, HEAL_LINKS, cutClient(1, 0));
      // The backups' answers to the late votes reach only the old primary.
      world.at(world.patience + 18, world.deafen(BACKUPS));
      world.at(world.patience + 22, HEAL_LINKS, cutClient(1, 0));
    }),
    // The primary of view 1 proposes the prepared request again, but dies before the other replicas hear each other's
    // votes.
    rule("A replica remembers what was prepared until the next view has prepared it again.", (world) => {
      const others = without(SEVEN, 0, 1);
      const decided = lastWords(world, 2, [5, 6]);
      world.at(decided + 6, world.deafen(others, others));
      world.at(world.viewChanged, HEAL_LINKS, kill(1));
      world.has({ endsAt: world.viewChanged + 100 });
    }),
    // Clocks run much too fast, so replicas often lose patience while their votes are still under way.
    rule("All of this holds if views change all the time.", (world) => {
      const clockRates = FOUR.map(() => 4 * 2 ** world.random.below(5));
      world.has({ clients: 3, requests: 16, endsAt: 800, core: [], network: { delayMsMax: 25, reorder: true }, clockRates });
    }),
    // Views 0 and 1 prepare different requests for one number.
    // Only replica 0 executes the request of view 1, and then it dies.
    rules("The later view wins, whoever speaks first.", [HASTIER, 1 / HASTIER], (world, clockRate) => {
      rivals(world, clockRate);
      const decided = secretDecision(world, 0, [1, 2], kill(0));
      world.has({ endsAt: decided + 6_000 });
    }),
    // Only replica 1 executes the request of view 1, and dies.
    // Replica 0 comes back with its proof for another request from view 0.
    rule("It also wins if the first primary remembers something else.", (world) => {
      lonelyPrimary(world);
      const decided = secretDecision(world, 1, [2, 3], kill(1));
      world.has({ endsAt: decided + 6_000 });
    }),
    // In view 0, only replica 6 learns that a request was prepared. Replicas 0 and 6 are then cut off.
    // In view 1, only replica 1 executes another request, and dies. Then replica 6 comes back with its outdated proof.
    // Replicas 4 and 5 never heard the proposal of view 0, so the other backups can't get a quorum by repeating their
    // votes for it.
    rule("It also wins if most replicas have heard nothing of the earlier one.", (world) => {
      world.has({ faults: 2, core: without(SEVEN, 0, 1) });
      const prepared = unknownRequest(world) - STEP_MS;
      world.at(prepared - 25, world.deafen([4, 5]));
      world.at(prepared - 15, world.deafen(without(SEVEN, 6)));
      world.at(prepared + 10, HEAL_LINKS, part([0, 6], without(SEVEN, 0, 6)), pause(6));
      const decided = secretDecision(world, 1, [2, 3, 4, 5], part([0], without(SEVEN, 0)), resume(6), kill(1));
      world.has({ endsAt: decided + 6_000 });
    }),
    // In view 2, only replica 1 executes the request of view 0, and dies.
    // Only then does replica 1's vote from view 0 arrive.
    // Replica 0 comes back with its proof for the request of view 1.
    rule("A late vote does not replace what a replica knows of a later view.", (world) => {
      const sent = rivals(world) - 25;
      world.has({ network: { ...IN_STEPS, reorder: true } });
      world.at(sent, cut([1], [3]));
      thirdView(world);
      const decided = secretDecision(world, 1, [2, 3], kill(1));
      world.at(sent, lag([1], [2, 3], decided - sent));
      world.has({ endsAt: decided + 6_000 });
    }),
    searched("The search finds no violation, whoever hears whom.", 1, { runs: 30, liars: 0, restarts: 0 }),
  ]),
  test("two die, one after the other, of seven", { points: 3 }, [
    rules("If the next primary is dead, too, it is the turn of the one after it.", range(2), (world) => {
      world.has({ faults: 2, requests: 4 });
      world.at(world.random.below(800), kill(0), kill(1));
    }),
  ]),
];

function dies(world: Script): void {
  world.at(world.random.below(800), kill(0));
}

/** For a moment, no replica hears another one. So the proposal for `request` is lost, whichever replica leads. */
function lostProposal(world: Script, time: number, request: UntimedAction): void {
  world.at(time, world.deafen(FOUR));
  world.at(time + 5, request);
  world.at(time + 50, HEAL_LINKS);
}
