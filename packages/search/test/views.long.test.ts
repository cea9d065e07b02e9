import { Random } from "@bft/basics/random";
import { range, sum, type TraceEvent } from "@bft/core";
import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { FINDS, knownFinding } from "../../../test/support/known-finding.ts";
import { seeds } from "../../../test/support/profile.ts";
import { inProject } from "../../../test/support/project.ts";
import type { Flight } from "../../sim/src/world/world.ts";
import { DELAY_MS_MAX } from "../src/driver/plan.ts";
import { Strategy } from "../src/driver/strategy.ts";
import { beginningOf, executedIn, NOBODY, type Snapshot, stepsOf } from "../src/targets/plain/cluster.ts";
import { replayedTo } from "../src/targets/plain/confirm.ts";
import { votesIn } from "../src/targets/plain/envelopes.ts";
import { PlainNode } from "../src/targets/plain/node.ts";
import { INITIAL_STATE } from "../src/targets/plain/node-state.ts";
import { againstDecision, againstFavourite } from "../src/targets/plain/overturn/goal.ts";
import { Overturn } from "../src/targets/plain/overturn/overturn.ts";
import { rewound } from "../src/targets/plain/overturn/rewind.ts";
import { replayed } from "../src/targets/plain/replay.ts";
import { scriptOf } from "../src/targets/plain/script.ts";
import { Setting } from "../src/targets/plain/setting.ts";
import { SmallSteps } from "../src/targets/plain/small-steps/small-steps.ts";
import { TUNING } from "../src/tuning/table.ts";

function added(name: string, protocol: unknown): string {
  addProtocol(`./views-${name}.js`, protocol as CustomProtocol);
  return `./views-${name}.js`;
}

async function shipped(name: string): Promise<string> {
  return added(name, (await import(inProject(`packages/core/src/protocols/one-file/${name}.ts`))).default);
}

function searched(protocol: string, views: number, options = {}, without?: readonly string[]) {
  const search = viewSearchFor({ protocol, f: 1, ...(without && { without }) }, { seed: 1, ...options });
  let found: Finding | null = null;
  while (found === null && search.views < views) found = search.next();
  return { found, search };
}

/** A random run of a few views, in which replica 1 lies if the protocol tolerates that. */
function played(setting: Setting, seed: number): Snapshot {
  const liars = setting.protocol.toleratesLies ? [1] : [];
  const random = new Random(seed);
  let snapshot = beginningOf({ setting, liars, correct: setting.planWith(liars).heal.core });
  const tuning = { ...TUNING, smallSteps: { ...TUNING.smallSteps, executions: [0, 2, 2] } };
  for (let tries = 0; tries < 8; tries++) snapshot = [...new SmallSteps(snapshot, random, tuning).play()].at(-1) ?? snapshot;
  return snapshot;
}

/** A message without its batches and certificates. */
function gistOf(from: number, message: object): string {
  const simple = Object.entries(message).filter(([, value]) => typeof value !== "object");
  return JSON.stringify([from, simple.sort()]);
}

/** A run that swings the votes to a decision, and then tries to overturn that. */
function overturned(setting: Setting, seed: number): Snapshot {
  const random = new Random(seed);
  const start = beginningOf({ setting, liars: [1], correct: setting.planWith([1]).heal.core });
  const goal = againstFavourite(start, random, TUNING.overturn, Number.POSITIVE_INFINITY) ?? expect.fail("no goal");
  const { next } = new Overturn(start, new Strategy(random), goal).play();
  const decided = rewound(next);
  return decided === null
    ? next
    : new Overturn(decided, new Strategy(random), againstDecision(decided, random, TUNING)).play().next;
}

/** Returns how many batches the replicas have executed. */
function expectSameInSimulator(end: Snapshot, seed: number): number {
  const plan = scriptOf(replayedTo(end), [], 0);
  const { correct, setting } = end.roles;
  const real = correct.map((): string[] => []);
  const said = new Set<string>();
  const onEvent = (event: TraceEvent) => event.kind === "executed" && real[correct.indexOf(event.replica)]?.push(event.digest);
  const onFlight = ({ signed: { signer, message } }: Flight) => {
    const fields = setting.protocol.plain?.read(message) ?? {};
    if (message.kind === "own" && correct.includes(signer.id)) said.add(gistOf(signer.id, fields));
  };
  simulate({ ...plan, heal: { ...plan.heal, core: [], withinMs: 0 } }, onEvent, [], { onFlight });
  const executed = correct.map((id) => end.nodes[id]?.executed.map(({ digest }) => digest));
  const posts = end.log.filter(({ author, to }) => correct.includes(author) && to !== author && to !== NOBODY);
  expect(real, `seed ${seed}`).to.deep.equal(executed);
  expect(said, `seed ${seed}`).to.deep.equal(new Set(posts.map(({ author, envelope }) => gistOf(author, envelope.message))));
  return real.flat().length;
}

describe("the search view by view", () => {
  for (const name of ["pbft", "hotstuff", "tendermint", "paxos"])
    it(`runs the rules of ${name} as the real runtime does`, async () => {
      const setting = new Setting({ protocol: await shipped(name), f: 1 });
      expect(sum([1, 2, 3], (seed) => expectSameInSimulator(played(setting, seed), seed))).to.be.greaterThan(0);
    });

  // MonadBFT has one certificate twice in a message. Votor sends messages that differ only in their certificates.
  for (const name of ["monad", "votor", "jolteon"])
    it(`writes scripts for ${name} that real replicas follow, also after steps that it has taken back`, async () => {
      const protocol = added(name, (await import(inProject(`test/fixtures/protocols/${name}.js`))).default);
      const setting = new Setting({ protocol, f: 1 });
      for (const play of [played, overturned])
        expect(sum(seeds(4, 12), (seed) => expectSameInSimulator(play(setting, seed), seed))).to.be.greaterThan(0);
    }).timeout(300_000);

  it("rewinds a run until only one replica has its latest decision", () => {
    const setting = new Setting({ protocol: "tendermint", f: 1 });
    const ends = range(12, 1).map((seed) => played(setting, seed));
    const shared = ends.filter((end) => executedIn(end).least > 0 && executedIn(end).least === executedIn(end).most);
    expect(shared).to.not.have.length(0);
    for (const end of shared) {
      const { nodes, history } = rewound(end) ?? expect.fail("no decision");
      expect(nodes.filter(({ executed }) => executed.length === executedIn(end).most)).to.have.length(1);
      expect(stepsOf(history)).to.have.length.below(stepsOf(end.history).length);
    }
  });

  it("skips advance() after a message that changes nothing, unless a plain variable carries the news", () => {
    let runs = 0;
    const protocol = added("counting", {
      tolerates: "lies",
      certificates: {},
      start(replica) {
        let pings = 0;
        return {
          onMessage({ kind }) {
            if (kind === "ping") pings += 1;
          },
          advance() {
            runs += 1;
            replica.tell({ kind: "pong", pings }, 1);
          },
        };
      },
    } satisfies CustomProtocol);
    const setting = new Setting({ protocol, f: 1 });
    const node = new PlainNode(setting, 0, INITIAL_STATE);
    const answersTo = (kind: string) => range(400).flatMap(() => node.react(setting.envelope(1, { kind }, 0), 0));
    answersTo("noise");
    expect(runs).to.be.below(100);
    expect(answersTo("ping")).to.have.length(400);
  });

  it("shows the rules the message of each sender that arrived last, whatever its kind", () => {
    const setting = new Setting({ protocol: "tendermint", f: 1 });
    const node = new PlainNode(setting, 0, INITIAL_STATE);
    const vote = (kind: string, round: number) => ({ kind, height: 1, round, digest: null });
    for (const message of [vote("prevote", 0), vote("precommit", 0), vote("prevote", 1)])
      node.react(setting.envelope(2, message, 0), 0);
    expect(node.heard({ height: 1 }).get(2)).to.deep.equal(vote("prevote", 1));
  });

  it("lets no liar use a vote that a correct replica has not sent", () => {
    const setting = new Setting({ protocol: "hotstuff", f: 1 });
    const ends = [1, 2, 3, 4, 5, 6].map((seed) => played(setting, seed));
    const lies = ends.flatMap(({ history }) =>
      stepsOf(history).filter((step) => step.kind === "message" && step.envelope.from === 1 && votesIn(step.envelope).length > 0),
    );
    expect(lies).to.not.have.length(0);
    const { run } = replayed({ roles: (ends[0] as Snapshot).roles, firsts: [], steps: lies });
    expect(run.steps).to.deep.equal([]);
  });

  it("finds a fork, always the same one, and its transcript repeats it", () => {
    const protocol = added("dbft", FLAWED["dbft"]?.(false));
    const [found, again] = [1, 2].map(() => searched(protocol, 5_000, {}, ["liveness"]).found as Finding) as [Finding, Finding];
    expect(again).to.deep.equal(found);
    const parsed = parseTranscript(writeTranscript({ purpose: "a fork", plan: found.plan, violated: "agreement", trace: null }));
    expect(parsed.ok && simulate(parsed.transcript.plan).violation?.checker).to.be.oneOf(["agreement", "finality"]);
  });

  it("finds a stall in which all replicas are correct and running, unless liveness is left out", () => {
    const protocol = added("dbft-four", FLAWED["dbft-four"]?.(false));
    const { found, search } = searched(protocol, 20_000, { liars: 0, crashes: 0 });
    expect(found?.violation.checker).to.equal("liveness");
    expect(found?.plan.heal.core).to.have.length(found?.plan.replicas ?? 0);
    expect(searched(protocol, search.views, { liars: 0, crashes: 0 }, ["liveness"]).found).to.equal(null);
  });

  it(`${FINDS} the flaw of dbft-lock`, () => {
    const protocol = added("dbft-lock", FLAWED["dbft-lock"]?.(false));
    expect(knownFinding("dbft-lock", () => searched(protocol, 5_000).found).violation.checker).to.equal("liveness");
  });

  it(`${FINDS} the fork of ibft-seal, whose flaw also allows a livelock`, () => {
    const protocol = added("ibft-seal", FLAWED["ibft-seal"]?.(false));
    const found = knownFinding("ibft-seal", () => searched(protocol, 5_000, {}, ["liveness"]).found);
    expect(found?.violation.checker).to.be.oneOf(["agreement", "finality", "decisions"]);
  });

  it("cuts a stall down to the views that cause it, even if the shortest run depends on the timing", () => {
    const protocol = added("ibft", FLAWED["ibft"]?.(false));
    const { found } = searched(protocol, 5_000, { seed: 3 });
    expect(found?.violation.checker).to.equal("liveness");
    expect(found?.plan.actions).to.have.length.below(50);
  });

  /** All replicas choose the same batch, so a view change can't cause a fork. */
  function agreedOrder(replica: Parameters<CustomProtocol["start"]>[0]) {
    const first = replica.waiting + replica.executed < 2 ? null : replica.take();
    const batches = first === null ? [] : [first, replica.take({ except: [first] }) ?? first];
    return batches.sort((a, b) => a.digest.localeCompare(b.digest));
  }

  /** The leader of a view proposes, and a quorum of votes decides. No view fails unless a liar makes it. */
  const toy = (rules: { readonly believes?: true; readonly follows?: true; readonly forgets?: true }): CustomProtocol => ({
    tolerates: "lies",
    clientsAsk: "all",
    certificates: { voted: { of: "vote", same: ["seq", "view", "digest"] } },
    start(replica) {
      const initial = { view: 0, voted: -1 };
      const my = rules.forgets === true ? initial : replica.remember(initial);
      return {
        accepts: ({ kind, seq, batch, voted }) =>
          kind !== "decided" || (voted.seq === seq && (rules.believes === true || voted.digest === batch.digest)),
        onMessage({ kind, view }) {
          if (rules.follows === true && kind === "skip" && view === my.view) my.view += 1;
        },
        advance() {
          const [seq, { view }] = [replica.executed + 1, my];
          Object.assign(replica, { view, leader: view % replica.replicas });
          if (!replica.isBusy) return;
          for (const decided of replica.heard({ kind: "decided", seq }).values())
            return replica.execute(decided["batch"], decided);
          if (rules.follows === true && replica.waited("view", 1_000, view)) replica.tell({ kind: "skip", view });
          const [batch = null] = rules.follows === true ? agreedOrder(replica) : [replica.take()];
          const isReady = rules.follows !== true || replica.waited("more requests", 200, view);
          if (batch !== null && isReady && replica.id === replica.leader) replica.tell({ kind: "proposal", seq, view, batch });
          const proposal = replica.heard({ kind: "proposal", seq, view }).get(view % replica.replicas);
          if (proposal === undefined || (rules.follows === true && proposal["batch"].digest !== batch?.digest)) return;
          const about = { seq, view, digest: proposal["batch"].digest };
          if (my.voted < 100 * seq + view) replica.tell({ kind: "vote", ...about });
          my.voted = Math.max(my.voted, 100 * seq + view);
          const voted = replica.certificate("voted", about);
          if (voted !== null) replica.execute(proposal["batch"], { kind: "decided", seq, batch: proposal["batch"], voted });
        },
      };
    },
  });

  it("invents a message that no twin would send, even for a protocol without a table", () => {
    const { found } = searched(added("believing", toy({ believes: true })), 5_000, {}, ["liveness"]);
    expect(found?.violation.checker).to.equal("agreement");
    expect(searched(added("careful", toy({})), 300, {}, ["liveness"]).found).to.equal(null);
  });

  it("reports rules that throw at the first request, also in the twin of a liar", () => {
    const protocol = added("throwing", {
      ...toy({}),
      start: (replica) => ({
        advance() {
          if (replica.isBusy) throw new Error("no rule for requests");
        },
      }),
    } satisfies CustomProtocol);
    const start = beginningOf({ setting: new Setting({ protocol, f: 1 }), liars: [3], correct: [0, 1, 2] });
    const steps = new SmallSteps(start, new Random(1), { ...TUNING, liars: { ...TUNING.liars, falseMemory: 1 } });
    expect([[...steps.play()], steps.cluster.ending]).to.deep.equal([[], "broke"]);
  });

  it("finds a vote that is not on the disk, and restarts a replica to show it", () => {
    const { found } = searched(added("forgetful", toy({ forgets: true })), 5_000, {}, ["liveness"]);
    expect(found?.plan.actions.map(({ kind }) => kind)).to.include("restart");
  });

  it("confirms a livelock as a loop of a few moves, in a timely network", () => {
    // With a third request, the toy's replicas don't agree on the order, and simply stall.
    let { found, search } = searched(added("following", toy({ follows: true })), 30_000, { withoutIdeas: ["later-heights"] });
    // The liar can also drive a single replica ever further ahead. That is a stall too, but the memory never repeats.
    while (found?.violation.witness?.kind !== "loop" && search.views < 30_000) found = search.next();
    expect(found?.violation.checker).to.equal("liveness");
    const { heal, actions } = (found as Finding).plan;
    expect(found?.violation.witness?.kind, found?.violation.what).to.equal("loop");
    expect(actions.filter(({ at }) => at > heal.at)).to.deep.equal([]);
    expect(heal.moves?.filter(({ kind, repeats }) => kind === "lie" && repeats)).to.have.length.within(1, 4);
    for (const move of heal.moves ?? []) if (move.kind === "delay") expect(move.ms).to.be.at.most(DELAY_MS_MAX);
  });
});
