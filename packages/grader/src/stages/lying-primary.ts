import { without } from "@bft/core";
import { ask, clog, cut, cutClient, HEAL_LINKS, kill, lag, lie, lying, part, pause, restart, resume } from "@bft/sim/program";
import {
  BACKUPS,
  COPY,
  FOUR,
  HASTIER,
  IN_STEPS,
  rule,
  rules,
  type Script,
  SEVEN,
  STEADY,
  STEP_MS,
  searched,
  test,
} from "./script.ts";
import {
  falseHelp,
  LATER_MS,
  lastWords,
  lonelyPrimary,
  rivals,
  secretDecision,
  thirdView,
  twoStories,
  unknownRequest,
} from "./situations.ts";

const FALSE_PROOFS = ["perjure", "rewrite", "repeat", "alone", "renumber", "reword"];
const WEAK_PROOFS = ["echoing", "ventriloquist", "collector", "stutterer"];

/** Replica 1 leads the second view, and runs twice. */
const TWICE = { twins: [1], core: [], network: { ...IN_STEPS, reorder: true } } as const;

export const LYING_PRIMARY = [
  test("it says nothing, or not to everybody", { points: 4, hasLiars: true }, [
    rule("A primary that says nothing is replaced.", lying(0, "silent")),
    rule("So is one that speaks only to some.", lying(0, "some")),
    rule("A silent backup does not matter.", lying(1, "silent")),
    // The primary ignores client 1, while client 0 keeps asking.
    // A timer that restarts at each execution then never fires.
    rule("A primary that ignores one client is replaced, although the others get their answers.", (world) => {
      world.has({ ...lying(0, "deaf"), endsAt: 250, busy: true, withinMs: 5_000 });
      world.at(10, ask(0, "set a 1"));
      world.at(100, ask(0, "set a 2"));
      world.at(200, ask(0, "set a 3"), ask(1, "set b 4"));
    }),
    rule("If enough others ask for a view, a patient replica joins them.", {
      ...lying(0, "silent"),
      clockRates: [1, 1, 1, 0.01],
    }),
    rule("A primary begins its view only if enough replicas have asked for exactly this view.", lying(0, "restless")),
    // The replaced primary keeps proposing.
    // Many clients ask at once, so its proposals contradict those of the new primary.
    rule("Nobody listens to a primary that has been replaced.", (world) => {
      const replaced = world.viewChanged;
      world.has({ ...lying(0, "dethroned"), clients: 4, endsAt: replaced + 250, withinMs: world.promptly });
      world.at(0, part([0], BACKUPS));
      world.at(5, ask(0, "set a 1"));
      world.at(replaced - 50, HEAL_LINKS);
      for (const time of [0, 60, 120, 180].map((later) => Math.round(replaced) + later))
        for (const client of FOUR) world.at(time, ask(client, `set a ${time + client}`));
    }),
    // Nobody hears replica 0, so all replicas ask for view 1.
    // The liar 3 collects a quorum for that view before its primary, replica 1.
    // The liar announces the start of view 1, but only to replica 1.
    // If replica 1 accepts this announcement, it sends none of its own, and the clients must wait for view 2.
    rule("Only its primary begins a view.", (world) => {
      const { patience } = world;
      world.has({ ...lying(3, "usurper"), retryMs: 100, network: { ...STEADY, reorder: true } });
      world.at(0, cut([3], [0, 2]), cut([0], BACKUPS));
      world.at(5, ask(0, "set a 1"));
      world.at(patience - 10, HEAL_LINKS, cut([3], [0, 2]), lag([0, 2], [1], 30));
      world.has({ endsAt: patience + 200, withinMs: world.promptly + patience / 2 });
    }),
    rule("A liar does not choose the view that a patient replica joins.", { ...lying(0, "ambitious"), clockRates: [1, 1, 1, 2] }),
    rule("A view is a whole number.", (world) => {
      // The dead replica 3 is in the core, so it must work again after `endsAt`.
      world.has({ ...lying(0, "halfway"), clockRates: [4, 1, 1, 1], endsAt: world.viewChanged, core: BACKUPS });
      world.at(0, kill(3));
    }),
  ]),
  test("it tells two stories, and the work goes on", { points: 3, hasLiars: true }, [
    rules("If the replicas cannot agree in a view, the next one begins.", [0, 1], (world, primary) =>
      twoStories(world, 1, [primary + 1], primary),
    ),
    rules("With seven replicas, too.", [BACKUPS, [3, 4, 5, 6]], (world, first) => twoStories(world, 2, first)),
    rule("A number that is far too high is not accepted.", wrongNumbers, "leaping"),
    rule("Neither is a proposal without a number.", wrongNumbers, "countless"),
  ]),
  test("somebody lies about what was decided", { points: 3, hasLiars: true }, [
    rule("The votes in a proof are for the request that it names.", falseEvidence, "perjure"),
    rule("The votes in a proof are genuine.", falseEvidence, "rewrite"),
    rule("The votes in a proof are from different replicas.", falseEvidence, "repeat"),
    rule("One vote is no proof.", falseEvidence, "alone"),
    rule("The votes in a proof are for the number that it names.", falseEvidence, "renumber"),
    rule("Anything can be missing in a proof.", falseEvidence, "nonsense"),
    rule("The request in a proof is genuine, too.", falseEvidence, "reword"),
    rule("A new primary shows what others have said, word for word.", falseStart, "meddler"),
    rule("The others check what follows from that.", falseStart, "stubborn"),
    rule("They count who has said it.", falseStart, "echo"),
    rule("A new primary cannot leave out what it does not like.", falseStart, "chooser"),
    rule("The others also check the proofs inside.", falseStart, "forger"),
    rule("Anything can be missing when a view begins.", falseStart, "nonsense"),
    // A liar sends false votes. Then the primary dies, and the others must build their proofs from valid votes only.
    rules("A vote that makes no sense is no part of a proof.", ["vague", "change"], (world, behaviour) => {
      world.has({ ...lying(6, behaviour), faults: 2, clients: 3, requests: 9, endsAt: 400 });
      world.at(300, kill(0));
    }),
    // Only replica 6 gets a proof in view 0. View 1 decides another request while replicas 5 and 6 are away.
    // Then replica 1 dies, and replica 6 claims that its proof is from a later view.
    // View 2 fails, because replica 2 is cut off.
    // This test needs replica 5 not to learn the decision by asking.
    // So it is deaf at first, and its slow clock keeps it from asking again.
    rule("A proof is about the view in which the votes were cast.", (world) => {
      const { viewChanged } = world;
      const secondIsAway = [HEAL_LINKS, ...part([2], without(SEVEN, 2))];
      world.has({ faults: 2, endsAt: viewChanged + 4_000, core: [], clockRates: SEVEN.map((id) => (id === 5 ? 0.05 : 1)) });
      const decided = unknownRequest(world);
      world.missPrepares(decided, without(SEVEN, 6));
      world.at(decided, HEAL_LINKS, part([5, 6], without(SEVEN, 5, 6)), pause(5), pause(6));
      world.at(viewChanged, secondIsAway, kill(1), lie(6, "postdate"), world.deafen([5]), resume(5), resume(6));
      world.at(viewChanged + 60, secondIsAway);
      world.at(viewChanged + 100, ask(0, "get a"));
    }),
    // Only replicas 0 and 1 send commits. Each commit arrives twice, so a buggy primary counts a quorum and executes.
    // Then the primary is cut off, and replica 1 forgets everything. So the next view decides another request.
    rule("A replica counts once, also in the last round.", (world) => {
      const decided = unknownRequest(world);
      world.has({ endsAt: world.viewChanged, core: [], network: { ...IN_STEPS, duplicate: 1 } });
      world.missPrepares(decided, [2, 3]);
      world.at(decided + 5, HEAL_LINKS, part([0], BACKUPS), lie(1, "forgetful"));
    }),
    rule("A proof with one vote too few proves nothing.", twoVotes, "echoing"),
    // Only replica 0 executes the request of view 1, and is cut off.
    // The liar 2 begins view 2 with the messages that asked for view 1.
    rule("What a replica said when it asked for an earlier view does not count when this one begins.", (world) => {
      rivals(world);
      const decided = secretDecision(world, 0, [1, 2], part([0], BACKUPS), lie(2, "antiquary"));
      world.has({ endsAt: decided + 6_000, core: [] });
    }),
    // View 2 returns to the request of view 0. Only replica 1 and the liar 2 send commits for it.
    // Replica 1 also has the vote of replica 3 from view 0. If it counts all three votes, it executes the request.
    // Then replica 1 is cut off, and the other replicas decide the request of view 1.
    rule("Votes of different views do not count together.", (world) => {
      rivals(world);
      thirdView(world);
      const third = world.executes(1);
      world.missPrepares(third, [3]);
      world.at(third + 5, HEAL_LINKS, part([0, 1], [2, 3]), lie(2, "forgetful"));
      world.at(third + world.viewChanged, HEAL_LINKS, part([1], [0, 2, 3]));
      world.has({ endsAt: third + world.viewChanged + 8_000, core: [] });
    }),
    rule("A view begins only once.", twoBeginnings, 1),
    // In view 1, only replica 2 executes a request, and is cut off.
    // The liar 3 asks for a view far ahead, and then forgets everything.
    // Replica 0 has a slow clock, so it asks for view 1 after that view has begun.
    // Replica 1 must not begin that view a second time.
    rule("A primary does not begin its view again.", (world) => {
      world.has({ clockRates: [0.6, 1, 1, 1], retryMs: 100, core: [] });
      lonelyPrimary(world);
      const decided = secretDecision(world, 2, [1, 3], cutClient(1, 0), part([2], FOUR), lie(3, "restless"), kill(3));
      world.at(decided + 20, restart(3));
      world.at(decided + 0.4 * world.patience, lie(3, "forgetful"));
      world.has({ endsAt: decided + world.viewChanged });
    }),
    rule("A replica that comes back votes for no other request with the same number.", forgottenVote, HASTIER),
    rule("All votes in a proof are genuine, not only the first ones.", twoVotes, "ventriloquist"),
    rule("All votes in a proof are for the same request, not only the first ones.", twoVotes, "collector"),
    rule("All proofs of a replica are checked, not only the first one.", falseEvidence, "smuggle"),
    rule("The proofs of all replicas are checked, not only those of the first one.", falseStart, "smuggler"),
    rule("If a replica asks what it has missed, it does not believe a single other one.", falseHelp, false),
    rules("A false proof does not count if it comes after the true one, either.", FALSE_PROOFS, (world, behaviour) =>
      falseEvidence(world, behaviour, 3),
    ),
    rule("The others check the last proof that a new primary shows, too.", falseStart, "latecomer"),
    rule("A view begins only once, whoever speaks first in the next one.", twoBeginnings, HASTIER),
    rule("A vote survives a restart, whoever speaks first in the next view.", forgottenVote, 1 / HASTIER),
    // Only replica 3 learns that a request was prepared.
    // It is always the first to ask for the next view, and shows its proof only to some.
    rule("All begin a view with what its primary has heard.", (world) => {
      const decided = unknownRequest(world);
      world.at(decided - 25, world.deafen([0, 1, 2]), lie(3, "confide"));
      world.has({ endsAt: decided, core: [0, 1, 2], clockRates: [1, 1, 1, HASTIER] });
    }),
    // Replica 3 misses the start of view 1.
    // Some programs help it by relaying signed messages, and the liar 1 learns that format.
    // Later, only replica 3 hears the liar, which relays forged votes in the same format.
    rule("A line that somebody passes on counts only if it is genuine.", (world) => {
      world.has({ ...lying(1, "courier"), endsAt: world.viewChanged + 300, core: [] });
      world.at(0, cutClient(0, 0), world.deafen([3]));
      world.at(5, ask(0, "set a 1"));
      world.at(world.patience + 200, HEAL_LINKS);
      world.at(world.viewChanged, part([0, 2], [1, 3]), cutClient(1, 0), cutClient(1, 2));
      world.at(world.viewChanged + 10, ask(1, "set a 2"));
    }),
    // The liar runs as two copies. The second copy shows a new-view only to replica 2, which then votes in that view.
    // The first copy hears this vote early. It begins view 1 too, and presents the vote as replica 2's view-change.
    rule("A vote in a view does not count as asking for this view.", (world) => {
      const asked = world.patience + 15;
      const apart = [cutClient(1, 0), cut([COPY], [0, 3])];
      falseStart(world, "juggler");
      world.has({ ...TWICE, endsAt: asked + 300 });
      for (const time of [0, 43]) world.at(time, apart);
      world.at(asked - 5, apart, lag([2], [1], 50));
      world.at(asked + 5, lag([2], [1], 0));
      world.at(asked + 45, HEAL_LINKS, apart);
    }),
    // Each copy of replica 1 proposes another request.
    // Both proposals reach replicas 0 and 3 before the start of view 1 does.
    // A wrong program votes once before the start, and once after it. Then both copies get a proof for the same number.
    // Replica 2 leads view 2, and hears the `slow` replica last.
    rules("Nobody votes in a view before it has begun.", [3, COPY], (world, slow) => {
      const begins = world.patience + 25;
      world.has({ ...TWICE, clients: 3, endsAt: begins + 200 + world.viewChanged });
      const reaches = (client: number, ...ids: number[]) => without(world.all, ...ids).map((id) => cutClient(client, id));
      const clients = [...reaches(0, COPY), ...reaches(1, 1), ...reaches(2, 2, 3)];
      world.at(0, clients, world.deafen([2]));
      world.at(5, ask(2, "set a 1"));
      world.at(begins - 5, lag([1, COPY], [0, 3], 100));
      world.at(begins + 5, lag([1, COPY], [0, 3], 0));
      world.at(begins + 10, ask(0, "set a 2"));
      world.at(begins + 50, ask(1, "set a 3"));
      world.at(begins + 200, HEAL_LINKS, clients, part([0, 1], [2, 3, COPY]), lag([slow], [2], 100));
    }),
    // Only replica 1 learns that number 2 was prepared. So it begins view 1 with a no-op at number 1.
    // Its second copy begins view 1 for replica 3 without any proposals. So replica 3 has not accepted the no-op.
    // If replica 3 commits the no-op anyway, because others voted for it, it skips number 1.
    // But view 2 puts a request there.
    rule("A replica confirms only what it has accepted, even if the number is empty.", (world) => {
      const third = world.patience + 260;
      const clients = [cutClient(0, COPY), cutClient(1, COPY)];
      const voted = twoProposals(world);
      world.has({ ...TWICE, endsAt: third + world.viewChanged });
      world.at(0, clients);
      world.at(voted - 3, world.deafen(world.all));
      world.at(voted + 2, onlyHeardBy(world, 1));
      world.at(voted + 12, HEAL_LINKS, clients, cut([COPY], [0, 2]), cut([0], [2]), lag([1], [3], 15));
      world.at(third, HEAL_LINKS, clients, part([0, 1], [2, 3, COPY]));
    }),
    // The five correct backups are a quorum, so the liar only has to propose. It need not know how they vote.
    rule("A new primary proposes what the proofs demand, also in a message of its own.", (world) => {
      lastWords(world, 2, [], [part([0], without(SEVEN, 0)), lie(1, "turncoat")]);
      world.has({ core: [], endsAt: world.viewChanged });
    }),
    rules("A vote counts once in a proof, however often it is shown.", ["stutterer", "mimic"], twoVotes),
    rules("A weak proof does not count if it comes last, either.", WEAK_PROOFS, (world, behaviour) =>
      twoVotes(world, behaviour, 0),
    ),
    searched("The search finds no violation if a replica runs twice.", 4, { runs: 35, liars: 1, lies: 0, restarts: 0 }),
    searched("Nor if others are killed in between.", 2, { runs: 40, liars: 1, lies: 0, restarts: 0.6 }),
    searched("Nor if the liar also changes its messages.", 2, { runs: 40, liars: 1, lies: 0.9, restarts: 0 }),
    searched("Nor if both happen.", 1, { runs: 25, liars: 1, lies: 0.9, restarts: 0.6 }),
    searched("Nor if two of seven replicas lie together.", 3, { runs: 10, f: 2, liars: 2, lies: 0.3, restarts: 0 }),
    searched("Nor if messages and timers come at any time.", 1, { runs: 30, liars: 1, lockstep: 0 }),
    searched("Nor if a replica is killed just after a promise.", 2, { runs: 50, liars: 1, lies: 0, restarts: 1, splits: 1 }),
  ]),
];

/** The primary also proposes each request with a number that makes no sense. Then it falls silent. */
function wrongNumbers(world: Script, behaviour: string): void {
  world.has({ ...lying(0, behaviour), endsAt: 200 });
  world.at(150, lie(0, "silent"));
}

/**
 * The other replicas decide two requests, while replica 1 hears nothing. Then the primary is cut off, replica 1 leads,
 * and `liar` lies to it about what was decided. The message of replica 2 arrives first, and that of replica 3 last.
 */
function falseEvidence(world: Script, behaviour: string, liar = 2): void {
  world.has({ endsAt: world.viewChanged, core: [] });
  world.at(0, world.deafen([1]));
  world.at(5, ask(0, "set a 1"));
  world.at(60, ask(1, "set a 2"));
  world.at(200, part([0], BACKUPS), lie(liar, behaviour));
  world.at(220, ask(0, "get a"));
  // Replica 1 hears the others only from now on, so it could not catch up before the view change.
  world.at(200 + world.patience, HEAL_LINKS, part([0], BACKUPS), lag([3], FOUR, LATER_MS));
}

/**
 * The primary is cut off after it alone has executed a request, of which replica 3 knows nothing.
 * Replica 1 is the next primary, and lies about what replica 2 knows.
 */
function falseStart(world: Script, behaviour: string): void {
  lastWords(world, 1, [3], [part([0], BACKUPS), lag([2], [1], LATER_MS), lie(1, behaviour)]);
  world.has({ core: [] });
}

/**
 * The primary proposes one request to replica 1, and another one to replicas 2 and 3.
 * Only replica 2 executes the second request.
 * In view 1, the old primary shows two votes for the first request: its own and replica 1's.
 * But a proof needs three votes. Replica 1 hears the replica `last` last.
 */
function twoVotes(world: Script, behaviour: string, last = 3): void {
  const decided = 10 + world.decisionMs;
  world.at(0, lie(0, behaviour));
  twoStories(world, 1, [1]);
  world.has({ endsAt: world.viewChanged, core: [], network: IN_STEPS });
  world.missCommits(decided, without(world.all, 2));
  world.at(decided + 5, kill(COPY), part([2], world.all));
  world.at(15 + world.patience, HEAL_LINKS, part([2], world.all), lag([last], [1], LATER_MS));
}

/** Returns the time at which the backups vote for the first proposal. */
function twoProposals(world: Script): number {
  world.at(50, ask(0, "set a 1"));
  world.at(54, ask(1, "set a 2"));
  return 50 + world.decisionMs - 2 * STEP_MS;
}

function onlyHeardBy(world: Script, replica: number) {
  return [HEAL_LINKS, ...world.deafen(without(world.all, replica))];
}

/**
 * Replica 1 runs twice, and leads the second view.
 * Its first copy begins this view with the request that replica 2 knows, which replica 2 then executes.
 * Then the second copy begins the same view with what replicas 0 and 3 know.
 */
function twoBeginnings(world: Script, clockRate: number): void {
  const voted = twoProposals(world);
  world.has({ ...TWICE, network: IN_STEPS, clockRates: [clockRate, 1, 1, 1] });
  world.at(voted - 3, onlyHeardBy(world, 2));
  world.at(voted + 2, onlyHeardBy(world, 3));
  world.at(voted + 12, HEAL_LINKS, part([0], [1]), part([2], [COPY]), clog([0, 3], [COPY]));
  const decided = secretDecision(world, 2, [3], part([1, 2], [0, 3, COPY]));
  world.has({ endsAt: decided + world.viewChanged });
}

/**
 * The primary runs twice. Its first copy proposes a request to replicas 2 and 3.
 * Only replica 3 learns that it was prepared.
 * Replica 2 restarts after its vote.
 * Then the second copy proposes another request with the same number to replicas 1 and 2.
 * If replica 2 votes again, replica 1 executes the second request, and is cut off.
 */
function forgottenVote(world: Script, clockRate: number): void {
  const voted = 50 + world.decisionMs - 2 * STEP_MS;
  const decided = voted + 30 + world.decisionMs;
  const clients = [cutClient(0, COPY), cutClient(1, 0)];
  const endsAt = decided + 2 * world.viewChanged;
  world.has({ twins: [0], endsAt, core: [], network: IN_STEPS, clockRates: [1, 1, 1, clockRate] });
  world.at(0, clients, part([1, COPY], world.all), cut([3], [2]));
  world.at(50, ask(0, "set a 1"));
  world.at(voted + 3, kill(2));
  world.at(voted + 6, HEAL_LINKS, clients, part([0, 3], [1, 2, COPY]));
  world.at(voted + 8, restart(2));
  world.at(voted + 30, ask(1, "set a 2"));
  world.missCommits(decided, [2, COPY]);
  world.at(decided + 5, HEAL_LINKS, part([1], world.all), kill(COPY));
}
