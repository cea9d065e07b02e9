import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { countWork } from "@bft/sim/work";
import { expect } from "chai";
import type { Target } from "../src/driver/contract.ts";
import { GuidedSearch } from "../src/driver/guided.ts";
import { Rarities } from "../src/driver/rarities.ts";
import { viewSearchFor } from "../src/targets/index.ts";
import type { Shares } from "../src/tuning/driver.ts";
import { TUNING } from "../src/tuning/table.ts";

type Attempt = Parameters<Target<string>["play"]>[1];

/** The steps of the adversary `a` for each step of `b`. `play` returns the steps of a try. */
function stepsBy(adversaries: Record<string, Shares>, play: (attempt: Attempt, from: string) => number, options = {}) {
  const steps = new Map<unknown, number>();
  const search = new GuidedSearch<string>({ seed: 1, ...options }, () => ({
    freedoms: viewSearchFor({ protocol: "raft", f: 1 }, { seed: 1 }).target.freedoms,
    variants: [{ name: "only", share: () => 1, begin: () => "new" }],
    adversaries,
    pauseViews: 0,
    play(from, attempt) {
      const count = play(attempt, from);
      countWork("step of a node", count);
      steps.set(attempt.adversary, (steps.get(attempt.adversary) ?? 0) + count);
      return null;
    },
  }));
  for (const _ of range(2_000)) search.next();
  return (steps.get("a") ?? 0) / (steps.get("b") ?? 0);
}

const EQUAL = { a: { beginning: 1 }, b: { beginning: 1 } };
const scoreNamed = (name: string) => ({ name, cell: name, depth: 1, weight: 1 });

describe("the schedule of the adversaries", () => {
  it("shares work and not tries", () => {
    expect(stepsBy(EQUAL, ({ adversary }) => (adversary === "a" ? 2_000 : 100))).to.be.closeTo(1, 0.05);
  });

  it("gives less time to an adversary that reaches nothing new, but never none", () => {
    function play({ adversary, reached, random }: Attempt) {
      reached("state", scoreNamed(adversary === "a" ? "always the same" : String(random.next())));
      return 1_000;
    }
    expect(stepsBy(EQUAL, play)).to.be.closeTo(TUNING.yields.least, 0.05);
    expect(stepsBy(EQUAL, play, { withoutIdeas: ["time-follows-yield"] })).to.be.closeTo(1, 0.05);
  });

  it("gives more time to stalls while they keep getting longer, whoever has found them", () => {
    let length = 0;
    function play({ adversary, stalled }: Attempt) {
      if (adversary === "b") stalled("stall", length++, 0);
      return 1_000;
    }
    expect(stepsBy({ ...EQUAL, a: { stalled: 1 } }, play)).to.be.above(2);
  });

  it("lets an adversary go on from the states of another", () => {
    const starts = new Set<string>();
    stepsBy({ ...EQUAL, a: { dangerous: 1, rare: 1, unchecked: 1 } }, ({ adversary, reached }, from) => {
      if (adversary === "b") reached("of b", { ...scoreNamed(""), traits: { features: [[1]], isLast: true } });
      else starts.add(from);
      return 100;
    });
    expect([...starts]).to.deep.equal(["of b"]);
  });
});

describe("the rare states of an archive", () => {
  function filled() {
    const rarities = new Rarities<string>(new Random(1), TUNING);
    const add = (state: string, feature: number) => rarities.add(state, 1, { features: [[feature]], isLast: false });
    add("common", 1);
    rarities.pickUnchecked();
    add("rare", 2);
    for (const _ of range(1_000)) add("common", 1);
    return rarities;
  }

  it("get the next tries", () => {
    const rarities = filled();
    expect(range(20).filter(() => rarities.pickRare() === "rare")).to.have.length.above(15);
  });

  it("are checked first and only once, however many common ones come after them", () => {
    const rarities = filled();
    const checked = range(100).map(() => rarities.pickUnchecked());
    expect([checked.lastIndexOf("rare"), checked[1], checked.at(-1)]).to.deep.equal([0, "common", null]);
  });
});
