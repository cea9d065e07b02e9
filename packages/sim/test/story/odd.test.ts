import type { Violation } from "@bft/observe";
import { Recording, simulate } from "@bft/sim";
import { expect } from "chai";
import { needsMessages } from "../../src/story/counterfactual.js";
import { differencesOf } from "../../src/story/odd/differences.js";
import type { Traits } from "../../src/story/odd/traits.js";
import { Plot } from "../../src/story/plot.js";
import { added, planOf } from "../flaws/play.js";
import { FORKS, type Proof } from "../flaws/proofs.js";

function message(views: Readonly<Record<string, number>>, ...empty: readonly string[]): Traits {
  return {
    kind: "propose",
    empty,
    traits: new Map(Object.entries(views).map(([name, value]) => [name, { value, sort: "view" }])),
  };
}

describe("what is odd about a lie", () => {
  const usual = [
    message({ round: 2, "qc.round": 1 }, "tc"),
    message({ round: 3, "qc.round": 2 }, "tc"),
    message({ round: 5, "qc.round": 2, "tc.round": 4, "tc.votes[newest].qc.round": 2 }),
    message({ round: 8, "qc.round": 6, "tc.round": 7, "tc.votes[newest].qc.round": 2 }),
  ];
  const brokenBy = (lie: Traits) => differencesOf(lie, usual, String).map((each) => each.usual);

  it("is a rule that all messages of correct replicas keep", () => {
    expect(brokenBy(message({ round: 6, "tc.round": 1 }))).to.deep.equal(["tc.round = round - 1"]);
    expect(brokenBy(message({ round: 6, "qc.round": 6 }))).to.deep.equal(["qc.round < round"]);
    expect(brokenBy(message({ round: 6, "qc.round": 1 }, "tc"))).to.deep.equal(["qc.round = round - 1 if they have no tc"]);
  });

  it("can be that it ignores the newest vote in its certificate", () => {
    const newest = { round: 6, "tc.votes[newest].qc.round": 3 };
    expect(brokenBy(message({ ...newest, "qc.round": 1 }))).to.deep.equal(["tc.votes[newest].qc.round ≤ qc.round"]);
    expect(brokenBy(message(newest, "qc"))).to.deep.equal(["a qc in that case"]);
  });

  it("is nothing if only a distance is new", () => {
    expect(brokenBy(message({ round: 20, "qc.round": 1, "tc.round": 19 }))).to.deep.equal([]);
  });
});

describe("a cause", () => {
  it("is a message without which the violation goes away, and not one that was lost anyway", () => {
    const plan = planOf(added("dbft", false), FORKS["dbft"] as Proof);
    const recording = new Recording();
    const plot = new Plot(plan, recording, simulate(plan, recording.observe, [], recording).violation as Violation);
    expect(
      needsMessages(
        plot,
        plot.messages.filter(({ phase, view }) => phase === 0 && view === 0),
      ),
    ).to.equal(true);
    expect(
      needsMessages(
        plot,
        plot.letters.filter(({ taken }) => taken.size === 0),
      ),
    ).to.equal(false);
  });
});
