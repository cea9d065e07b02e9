import { range } from "@bft/core";
import { expect } from "chai";
import type { Target } from "../src/driver/contract.js";
import { Corpus, type Route } from "../src/driver/corpus.js";
import type { Finding } from "../src/driver/finding.js";
import { GuidedSearch } from "../src/driver/guided.js";
import { Repeats } from "../src/driver/repeats.js";
import { viewSearchFor } from "../src/targets/index.js";

/** Each try adds a random number to its state. Returns all states that the search has reached. */
function statesWith(corpus: Corpus, seed: number, tries: number): readonly string[] {
  const states: string[] = [];
  const target: Target<string> = {
    freedoms: viewSearchFor({ protocol: "raft", f: 1 }, { seed }).target.freedoms,
    variants: [{ name: "only", share: () => 1, newRun: 0.1, livelocks: 0, begin: (random) => `${random.next()}` }],
    pauseViews: 0,
    play(from, { random, reached }) {
      const state = `${from} ${random.next()}`;
      states.push(state);
      reached(state, { name: state, cell: state, weight: 1, depth: 1 });
      return null;
    },
  };
  const search = new GuidedSearch<string>({ seed, corpus }, () => target);
  for (const _ of range(tries)) search.next();
  return states;
}

/** Notes each route with its state's score, which includes the fingerprint. */
class Noting extends Corpus {
  readonly offers: [Route, object][] = [];

  override offer(route: Route, score: object): void {
    this.offers.push([route, score]);
  }
}

describe("a search with a corpus", () => {
  it("reaches the states of an earlier search again, with another seed", () => {
    const first = new Corpus([]);
    const states = statesWith(first, 1, 30);
    const second = new Corpus(JSON.parse(JSON.stringify(first.best)));
    expect(statesWith(second, 2, 120)).to.include.members(states);
    expect(second.recalled).to.equal(30);
    expect(statesWith(new Corpus([]), 2, 120)).not.to.include(states[0]);
  });

  it("keeps a bounded number of routes, and passes on those that it has had no time for", () => {
    const corpus = new Corpus([]);
    statesWith(corpus, 1, 300);
    expect(corpus.best).to.have.length(50);
    expect(new Corpus(corpus.best).best).to.deep.equal(corpus.best);
  });

  it("prefers the groups that have taken longest to reach, also in later searches", () => {
    const first = new Corpus([]);
    const last = statesWith(first, 1, 300).at(-1);
    const second = new Corpus(first.best.slice(0, 1));
    expect(statesWith(second, 2, 100)).to.include(last);
    expect(second.best[0]).to.deep.equal(first.best[0]);
  });

  it("stays near the route of a stale finding, and ignores one of an unknown variant", () => {
    const first = new Corpus([]);
    const [state = ""] = statesWith(first, 1, 1);
    const route = first.best[0]?.route as Route;
    const later = statesWith(new Corpus([], [{ ...route, variant: "gone" }, route]), 2, 100);
    expect(later.filter((each) => each.startsWith(state))).to.have.length.above(40);
  });

  for (const protocol of ["tendermint", "pbft", "bullshark"])
    it(`gets the same scores from the routes of ${protocol} again @long`, () => {
      const offersIn = (corpus: Noting, seed: number, isDone: (tries: number) => boolean) => {
        const search = viewSearchFor({ protocol, f: 1 }, { seed, corpus });
        for (let tries = 0; !isDone(tries); tries++) search.next();
        return corpus.offers;
      };
      const first = new Noting([]);
      const [route, score] = offersIn(first, 1, (tries) => tries === 20).at(-1) as Noting["offers"][0];
      const second = new Noting([{ route, worth: 1 }]);
      expect(offersIn(second, 2, () => second.recalled === 1)).to.deep.include([route, score]);
    }).timeout(120_000);
});

describe("suspicions that look like a finding", () => {
  it("get a share of the time, while others are always examined", () => {
    const finding = { cycle: null } as Finding;
    const repeats = new Repeats();
    const isExamined = (look: string) => {
      const found = repeats.examine(look, () => finding);
      repeats.charge(found === null ? 0 : 100, found !== null);
      return found !== null;
    };
    expect(["a", "a", "a", "b"].map(isExamined)).to.deep.equal([true, true, false, true]);
    repeats.charge(200, false);
    expect(["a", "a"].map(isExamined)).to.deep.equal([true, false]);
    expect(repeats.skipped).to.equal(2);
  });
});
