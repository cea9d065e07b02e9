import { range } from "@bft/core";
import { expect } from "chai";
import type { Target } from "../src/driver/contract.ts";
import type { Finding, Route } from "../src/driver/finding.ts";
import { GuidedSearch } from "../src/driver/guided.ts";
import { Repeats } from "../src/driver/repeats.ts";
import { viewSearchFor } from "../src/targets/index.ts";

const targetOf = (protocol: string) => viewSearchFor({ protocol, f: 1 }, { seed: 1 }).target;

/** Each try adds a random number to its state. */
const adding = (): Target<unknown> => ({
  freedoms: targetOf("raft").freedoms,
  variants: [{ name: "only", share: () => 1, newRun: 0.1, livelocks: 0, begin: (random) => random.next() }],
  pauseViews: 0,
  play(from, { random, reached }) {
    const state = `${from} ${random.next()}`;
    reached(state, { name: state, cell: state, weight: 1, depth: 1 });
    return null;
  },
});

/** Each try's route, and the cells that it has reached. Only a finding has a route, so each try counts as one. */
function triesOf(target: Target<unknown>, seed: number, leads: readonly Route[], count: number) {
  const cells: unknown[] = [];
  const search = new GuidedSearch(
    { seed, leads },
    (): Target<unknown> => ({
      ...target,
      play(from, attempt) {
        const reached: typeof attempt.reached = (state, score) => {
          cells.push(score.cell);
          return attempt.reached(state, score);
        };
        target.play(from, { ...attempt, reached });
        return {} as Finding;
      },
    }),
  );
  return range(count).map(() => ({ route: search.next()?.route as Route, cell: cells[0], cells: cells.splice(0) }));
}

describe("the route of a finding", () => {
  it("keeps a later search near that finding, unless its variant is unknown", () => {
    const { route, cell } = triesOf(adding(), 1, [], 1)[0] ?? expect.fail("no try");
    const near = (...leads: Route[]) => triesOf(adding(), 2, leads, 100).filter((each) => `${each.cell}`.startsWith(`${cell}`));
    expect(near({ ...route, variant: "gone" }, route)).to.have.length.above(40);
    expect(near({ ...route, variant: "gone" })).to.deep.equal([]);
  });

  for (const protocol of ["tendermint", "pbft", "bullshark"])
    it(`leads to the same state of ${protocol} again, with another seed`, () => {
      const tries = triesOf(targetOf(protocol), 1, [], 30);
      const last = tries.findLast(({ route, cell }) => route.moves.length > 1 && cell !== undefined) ?? expect.fail("no route");
      // A repeated try can go further, because all of its states count as new.
      const cut = (each: typeof last) => ({ ...each, cells: each.cells.slice(0, last.cells.length) });
      expect(triesOf(targetOf(protocol), 2, [last.route], 30).map(cut)).to.deep.include(last);
    }).timeout(120_000);
});

describe("suspicions that look like a finding", () => {
  it("get a share of the time, while others are always examined", () => {
    const finding = {} as Finding;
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
