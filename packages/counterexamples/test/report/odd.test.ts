import type { Violation } from "@bft/observe";
import { type Plan, simulate } from "@bft/sim";
import { expect } from "chai";
import { added, planOf } from "../../../sim/test/flaws/play.ts";
import { FORKS, type Proof } from "../../../sim/test/flaws/proofs.ts";
import { RunRecording } from "../../src/index.ts";
import { TraceSlice } from "../../src/recording/trace-slice.ts";
import { isHarmless, needsMessages, needsSteps } from "../../src/report/counterfactual.ts";
import { differencesOf, isFirm } from "../../src/report/odd/differences.ts";
import { neededAmong } from "../../src/report/odd/lies.ts";
import type { Traits } from "../../src/report/odd/traits.ts";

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
  const fork = () => planOf(added("dbft", false), FORKS["dbft"] as Proof);
  function plotOf(plan: Plan): TraceSlice {
    const recording = new RunRecording();
    return new TraceSlice(plan, recording, simulate(plan, recording.observe, [], recording).violation as Violation);
  }

  it("is no lie that breaks only a usual distance, or a rule with few samples", () => {
    const firmness = (samples: number, usual: number) =>
      differencesOf(
        message({ round: 5, "qc.round": 3 }),
        new Array(samples).fill(message({ round: 5, "qc.round": usual })),
        String,
      ).map(isFirm);
    expect([firmness(9, 5), firmness(2, 5), firmness(9, 4)]).to.deep.equal([[true], [false], [false]]);
  });

  it("is the fatal one among similar lies, or all of them if each can replace the other", () => {
    const groups = [["harmless"], ["early", "late"]] as const;
    expect(neededAmong<string>(groups, (some) => some.includes("late"))).to.deep.equal(["late"]);
    expect(neededAmong<string>(groups, (some) => some.length === 2)).to.deep.equal(["early", "late"]);
    expect(neededAmong<string>(groups, () => false)).to.equal(undefined);
  });

  it("is not shown by a run on a random network", () => {
    const plan = fork();
    const plots = [plan, { ...plan, network: { ...plan.network, duplicate: 1e-9 } }].map(plotOf);
    const proposals = ({ messages }: TraceSlice) => messages.filter(({ phase, view }) => phase === 0 && view === 0);
    expect(plots.map((slice) => needsSteps(slice, proposals(slice)))).to.deep.equal([true, false]);
  });

  it("is not shown by a run that is cut short", () => {
    const plan = fork();
    const idleUntil = (at: number) => isHarmless(plotOf(plan), { ...plan, actions: [], heal: { ...plan.heal, at } }, {});
    expect([idleUntil(100), idleUntil(100_000_000)]).to.deep.equal([true, false]);
  });

  it("is a message without which the violation goes away, and not one that was lost anyway", () => {
    const slice = plotOf(fork());
    expect(
      needsMessages(
        slice,
        slice.messages.filter(({ phase, view }) => phase === 0 && view === 0),
      ),
    ).to.equal(true);
    expect(
      needsMessages(
        slice,
        slice.letters.filter(({ taken }) => taken.size === 0),
      ),
    ).to.equal(false);
  });
});
