import { range, type TraceEvent } from "@bft/core";
import { Checks } from "@bft/observe";
import { CALM, drawPlan, type Pins, simulate } from "@bft/sim";
import { expect } from "chai";
import { ask } from "../src/plan/actions.ts";
import { factsOf } from "../src/run/facts.ts";

const SMALL: Pins = { ...CALM, mode: "random", scene: "none", f: 1, replicas: 4, clients: 4, requests: 8, bursts: 0, bulk: 0 };
const SHORT: Pins = {
  trouble: 1_000,
  "delay-ms": 5,
  "timeout-ms": 400,
  "retry-ms": 500,
  healed: "few",
  trials: 0,
  checkpoint: 4,
};

for (const protocol of ["bullshark", "mysticeti"])
  describe(`${protocol} in the simulator`, () => {
    function run(pins: Pins, seed = 1) {
      const events: TraceEvent[] = [];
      const { violation, stats } = simulate(drawPlan(seed, { ...SMALL, ...SHORT, protocol, ...pins }), (event) =>
        events.push(event),
      );
      expect(violation).to.equal(null);
      return { stats, events };
    }

    it("gives each client a replica of its own, and only that round's leader can repeat its request", () => {
      const { events, stats } = run({ requests: 0 });
      const loaded = events.flatMap((each) =>
        each.kind === "block-added" && each.replica === each.author && each.requests > 0 ? each : [],
      );
      const originals = loaded.filter((block) => {
        const first = loaded.find(({ round, digest }) => round === block.round && digest === block.digest);
        return block === first || !block.isLeader;
      });
      expect(originals.map(({ author }) => author))
        .to.include.members([0, 1, 2, 3])
        .and.have.length(stats.answered);
    });

    const roundsOfCommit = protocol === "bullshark" ? 2 : 3;
    it(`orders each request of a lone client in ${roundsOfCommit} rounds`, () => {
      const plan = drawPlan(1, { ...SMALL, ...SHORT, protocol, clients: 1 });
      const actions = range(6).map((nth) => ({ ...ask(0, `set x ${nth}`), at: 150 * nth }));
      const rounds: number[] = [];
      const { violation } = simulate(
        { ...plan, actions, network: { ...plan.network, delayMsMin: 5, delayMsMax: 5 } },
        (event) => {
          if (event.kind === "executed" && event.replica === 0 && event.requests.length > 0) rounds.push(event.view);
        },
      );
      const first = rounds[0] as number;
      expect([violation, rounds.slice(0, 6)]).to.deep.equal([null, range(6).map((nth) => first + nth * roundsOfCommit)]);
    });

    for (const behaviour of ["dangling-links", "rival-blocks", "split-votes", "reordered-fields", "collude", "silent"])
      it(`answers all clients despite the lie ${behaviour}`, () => {
        const { stats } = run({ liars: 1, behaviour });
        expect(Math.min(stats.lies, stats.answered)).to.be.at.least(8);
      });

    it("forks if two of four replicas collude", () => {
      const pins: Pins = {
        ...SMALL,
        ...SHORT,
        protocol,
        liars: 2,
        behaviour: "collude",
        without: ["same-leaders", "checkpoint-equality"],
      };
      expect(simulate(drawPlan(1, pins)).violation?.checker).to.equal("agreement");
    });

    it("lets a replica vote again after it has lost its disk", () => {
      expect(run({ wipes: 1, crashes: 3 }).events.map(({ kind }) => kind)).to.include("votes-again");
    });
  });

describe("the checkers of protocols with links", () => {
  function brokenBy(...events: TraceEvent[]) {
    const checks = new Checks(factsOf(drawPlan(1, { ...SMALL, protocol: "mysticeti" })));
    return events.flatMap((event) => checks.observe(event)?.checker ?? []);
  }

  it("same-leaders: one replica must not skip a leader that another one commits", () => {
    const first = { at: 1, kind: "leader-decided", replica: 0, round: 1, leader: 1, block: "a" } as const;
    expect(brokenBy(first, { ...first, replica: 2 })).to.deep.equal([]);
    expect(brokenBy(first, { ...first, replica: 2, block: null })).to.deep.equal(["same-leaders"]);
  });

  it("one-block: only a liar has two blocks in a round", () => {
    const first = {
      at: 1,
      kind: "block-added",
      replica: 0,
      round: 1,
      author: 1,
      block: "a",
      links: [],
      digest: "",
      requests: 0,
      isLeader: true,
    } as const;
    const both = [first, { ...first, replica: 2, block: "b" }];
    expect(brokenBy(...both)).to.deep.equal(["one-block"]);
    expect(brokenBy({ at: 0, kind: "behaves", replica: 1, behaviour: "equivocate" }, ...both)).to.deep.equal([]);
  });
});
