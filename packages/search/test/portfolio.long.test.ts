import { Portfolio } from "@bft/search";
import { expect } from "chai";
import { Repeats } from "../src/driver/repeats.ts";

/** Each look at the clock takes `tickMs`. */
function portfolioOf(protocol: string, options: Partial<ConstructorParameters<typeof Portfolio>[1]>, tickMs: number) {
  let now = 0;
  const clock = () => {
    now += tickMs;
    return now;
  };
  return new Portfolio({ protocol, f: 1 }, { seed: 1, bound: { views: 2, timeouts: 2 }, ...options }, clock);
}

/** A whole run takes many steps, because it is paused. */
function stepUntil(portfolio: Portfolio, isDone: () => boolean): number {
  let steps = 0;
  for (; steps < 3_000 && !isDone(); steps++) expect(portfolio.step()).to.equal(null);
  return steps;
}

describe("the searches of bft sim explore together", () => {
  it("begin view by view, and then take turns", () => {
    const portfolio = portfolioOf("tendermint", {}, 100);
    for (let step = 0; step < 15; step++) expect(portfolio.step()).to.equal(null);
    expect(portfolio.survey.viewByView?.views).to.be.at.least(10);
    expect([portfolio.survey.randomRuns, portfolio.latest.replicaStates]).to.deep.equal([0, 0]);
    const steps = stepUntil(portfolio, () => portfolio.survey.randomRuns > 0);
    expect(portfolio.survey.randomRuns).to.equal(1);
    expect(portfolio.survey.viewByView?.views, "views while that run was paused").to.be.above(steps / 3);
    expect(portfolio.latest.replicaStates).to.be.greaterThan(0);
  });

  it("go on without the one that has thrown an error, if a listener takes that", () => {
    const errors: string[] = [];
    const onError = (part: string, error: unknown) => errors.push(`${part}: ${error}`);
    const repeats = new Repeats();
    repeats.examine = () => expect.fail("oops");
    // With two liars, the guided search soon suspects a fork.
    const portfolio = portfolioOf("tendermint", { onError, repeats, liars: 2, bound: null }, 1);
    for (let step = 0; step < 3_000 && portfolio.survey.randomRuns === 0; step++) portfolio.step();
    expect(errors).to.deep.equal(["the guided search: AssertionError: oops"]);
    expect(portfolio.survey.randomRuns).to.equal(1);
    expect(portfolio.survey.viewByView?.views).to.be.above(0);
  });

  it("include the runs of bft sim run, unless that idea is switched off", () => {
    const [usual, without] = [portfolioOf("raft", {}, 1_000), portfolioOf("raft", { withoutIdeas: ["random-plans"] }, 1_000)];
    const steps = stepUntil(usual, () => usual.survey.randomPlans > 0);
    for (let step = 0; step < steps; step++) expect(without.step()).to.equal(null);
    expect([usual, without].map(({ survey }) => survey.randomPlans)).to.deep.equal([1, 0]);
  });

  it("look only within the bound if that is given, and end with it", () => {
    const portfolio = portfolioOf("hotstuff", { bound: { views: 1, timeouts: 0 }, liars: 0, aloneMs: 1 }, 0);
    while (!portfolio.isOver) expect(portfolio.step()).to.equal(null);
    const { complete, randomRuns, viewByView } = portfolio.survey;
    expect([complete.views, randomRuns, viewByView?.views]).to.deep.equal([1, 0, 0]);
    expect(portfolio.survey.used).to.include("restarts-after-promises");
  });

  it("name the flags to omit if a protocol allows no bound", () => {
    expect(() => portfolioOf("bullshark", { aloneMs: 1_000 }, 1).step()).to.throw(RangeError, /a DAG .*; omit --views/);
  });

  it("know before their first step that there is no complete search", () => {
    const options = { seed: 1, bound: { views: 2, timeouts: 2 } };
    const why = (pins: ConstructorParameters<typeof Portfolio>[0]) => new Portfolio(pins, options, () => 0).survey.whyNotComplete;
    expect(why({ protocol: "raft", f: 1 })).to.contain("cannot be compared");
    expect(why({ protocol: "mysticeti", f: 1 })).to.contain("a DAG");
    for (const protocol of ["pbft", "tendermint"]) expect(why({ protocol, f: 1 })).to.equal(null);
  });

  it("go on without the complete search if a protocol allows none, but not if a bound is given", () => {
    const portfolio = portfolioOf("raft", { withoutIdeas: ["random-plans"] }, 1_000);
    stepUntil(portfolio, () => portfolio.survey.randomRuns > 0);
    expect(portfolio.survey.whyNotComplete).to.contain("cannot be compared");
    expect(portfolio.survey.randomRuns).to.be.greaterThan(0);
    expect(portfolio.survey.viewByView?.views).to.be.greaterThan(0);
    expect(() => portfolioOf("raft", { aloneMs: 1_000 }, 1).step()).to.throw(RangeError, "cannot be compared");
  });
});
