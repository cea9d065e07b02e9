import { range, without } from "@bft/core";
import { ask, cutClient, delay, HEAL_LINKS, healLink, kill, killAll, lag, lie, lying, part, restart } from "@bft/sim/program";
import { BACKUPS, COPY, FOUR, rule, rules, type Script, STEADY, test } from "./script.ts";
import { CROWD, twoStories } from "./situations.ts";

export const ONE_REPLICA = [
  test("it answers each request", { points: 4 }, [
    // With 24 requests, a client's ids get two digits. That catches programs that compare ids as strings.
    rules("Each request is executed.", [6, 24], (world, requests) => world.has({ faults: 0, requests })),
  ]),
  test("a client asks twice, and it executes once", { points: 3 }, [
    rules("A request that comes again is not executed again.", range(3), {
      faults: 0,
      network: { delayMsMax: 60, reorder: true },
      retryMs: 20,
    }),
  ]),
  test("it is killed, starts again and continues", { points: 3 }, [
    // The replica is killed before it hears of the second request, or right before, while or after it executes that
    // request.
    rules("What was executed before a crash is not executed again.", [null, 0, 1, 2], (world, later) => {
      const time = 100 + world.random.below(600);
      world.has({ faults: 0 });
      world.at(10, ask(0, "set a 1"));
      world.at(time, ask(1, "set a 2"), kill(0, later === null ? 0 : world.actionsBeforeExecution + later));
      world.at(time + 100, restart(0));
      world.at(time + 200, ask(0, "get a"));
    }),
  ]),
];

export const FOUR_AGREE = [
  test("one client asks", { points: 5 }, [
    rules("A replica executes nothing before enough others know of it.", range(3), { clients: 1 }),
  ]),
  test("three clients ask at the same time", { points: 5 }, [
    rules("One replica decides the order for all.", range(5), { clients: 3, requests: 9, endsAt: 100 }),
  ]),
  test("messages overtake each other and arrive twice", { points: 5 }, [
    rules("Requests are executed in the order of their numbers, not of their messages.", range(4), {
      clients: 3,
      requests: 9,
      endsAt: 200,
      network: { delayMsMax: 20, reorder: true, duplicate: 0.3 },
    }),
    // Replica 3 gets the votes for a proposal before it gets the proposal and the client's request.
    rule("A vote counts even if it comes before the proposal or the request.", (world) => {
      world.has({ endsAt: 300, network: { reorder: true } });
      world.at(0, cutClient(0, 3), cutClient(1, 3), lag([0], [3], 60));
      world.at(5, ask(0, "set a 1"));
      // From now on, the primary's votes arrive in time.
      world.at(10, healLink(0, 3));
      world.at(80, ask(1, "set a 2"));
    }),
    // In a second round of votes, this mistake does no harm until a view changes. Stages 5 and 7 show that.
    rule("In the first round of votes, one that arrives twice counts once.", twoGroups, [0, 1], 1, 200),
  ]),
];

function twoGroups(world: Script, near: readonly number[], duplicate: number, endsAt: number): void {
  world.has({ faults: near.length / 2, endsAt, network: { reorder: true, duplicate } });
  world.at(0, delay(near, without(world.all, ...near)));
  world.at(10, ask(0, "set a 1"), ask(1, "set b 2"));
}

export const ONE_MISSING = [
  test("as many as allowed are dead", { points: 5 }, [
    rules("Nobody waits for f of the replicas.", [[1], [2], [3], [3, 5]], (world, dead) => {
      world.has({ faults: dead.length });
      world.at(0, killAll(dead));
    }),
  ]),
  test("two against two, or four against three: nobody decides", { points: 10 }, [
    rules("Two groups that decide have a correct replica in common.", [[1], [2], [3], [1, 2, 3]], (world, withPrimary) =>
      twoGroups(world, [0, ...withPrimary], 0.8, 450),
    ),
  ]),
];

const FORGERIES = ["invent-operation", "change", "forge"];

export const ONE_LIES = [
  test("the primary tells two stories", { points: 6, hasLiars: true }, [
    rules("Votes count together only if they are for the same request.", BACKUPS, (world, late) => {
      twoStories(world, 1, [late]);
      world.has({ core: [] });
    }),
    // The primary runs twice. Its first copy gets a request decided without replica `late`.
    // Its second copy then reuses the number.
    rules("For each number, only the first proposal counts.", BACKUPS, (world, late) => {
      world.has({ twins: [0], core: [], endsAt: 900 });
      world.at(0, part([COPY], FOUR), part([late], without(FOUR, late)), cutClient(0, COPY));
      world.at(10, ask(0, "set a 1"));
      world.at(120, HEAL_LINKS, part([0], BACKUPS), cutClient(1, 0));
      world.at(130, ask(1, "set a 2"));
    }),
    rule("With seven replicas, two liars are not enough, either.", (world) => {
      twoStories(world, 2, [1, 2, 3]);
      world.has({ core: [] });
    }),
  ]),
  test("the primary proposes one thing here, another there", { points: 4, hasLiars: true }, [
    rules("Votes name the request that they are for.", range(4), (world) => primaryLies(world, "swap", 400)),
  ]),
  test("the primary changes or invents something", { points: 4, hasLiars: true }, [
    rules("A request counts only if a client signed it.", [...FORGERIES, ...FORGERIES], primaryLies),
    rule("Not everything that somebody signed is a request.", primaryLies, "disguise"),
  ]),
  test("a backup lies, and nobody even waits", { points: 4, hasLiars: true, promptMs: 300 }, [
    ...[1, 2].flatMap((round) => [
      rule("A single false vote changes nothing.", { ...CROWD, ...lying(round, "change") }),
      // All clients ask at once, because an impostor does harm only if it orders the requests differently from the
      // primary.
      rule("Only the primary proposes.", manyAtOnce, round + 1, "impostor"),
      rule("A single replica cannot replace the primary.", { ...CROWD, ...lying(round === 1 ? 3 : 1, "hasty") }),
      rule("Each replica speaks only for itself.", { ...CROWD, ...lying(round, "parrot") }),
    ]),
    rule("Nobody listens to the next primary before its turn.", manyAtOnce, 1, "heir"),
    // Replica 1 hears nobody, asks for view 1, and dies. If the others follow it, they wait for a dead primary.
    // A liar that stays would not show that: in some programs, a change of the view takes no longer than a request.
    rule("Nobody leaves a working primary because one replica asks for it.", (world) => {
      const asked = world.patience + 30;
      world.has({ endsAt: asked + 500, network: STEADY });
      world.at(0, world.deafen([1]));
      world.at(5, ask(0, "set a 1"));
      world.at(asked - 10, kill(1));
      world.at(asked, ask(1, "set a 2"));
    }),
  ]),
  test("somebody sends garbage", { points: 2, hasLiars: true }, [
    rules("A message that makes no sense has no effect.", FOUR, (world, replica) =>
      world.has({ clients: 3, requests: 16, core: [], ...lying(replica, "garbage") }),
    ),
    rule("Anything can be missing in a message.", { clients: 3, requests: 16, core: [], ...lying(1, "nonsense") }),
  ]),
];

/** The first request is answered before the primary begins to lie. */
function primaryLies(world: Script, behaviour: string, endsAt = 600): void {
  world.has({ clients: 3, requests: 12, endsAt, core: [] });
  world.at(60, lie(0, behaviour));
}

/** All clients ask at the same moment, again and again, so the replicas hear them in different orders. */
function manyAtOnce(world: Script, liar: number, behaviour: string): void {
  const { clients } = CROWD;
  world.has({ ...CROWD, ...lying(liar, behaviour) });
  for (let round = 1; round <= 6; round++)
    for (const client of range(clients)) world.at(60 * round, ask(client, `set a ${round * clients + client}`));
}
