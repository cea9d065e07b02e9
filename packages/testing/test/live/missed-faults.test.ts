import { expect } from "chai";
import { addedUp, combinedLive, type LiveCoverage, missedFaults } from "../../src/report/live-coverage.js";

function shard(requested: string, faults: LiveCoverage["faults"], whyNot = {}): LiveCoverage {
  return { ...addedUp([]), episodes: 9, faults: { kill: 9, ...faults }, requested: [requested], whyNot, scenarioFlags: "" };
}

describe("a fault that a flag has asked for", () => {
  it("prevents a pass if no shard has caused it", () => {
    const without = shard("app-lie", {}, { "app-lie": "it had no chance" });
    expect(missedFaults(without, true)).to.deep.equal([
      "you asked for the fault app-lie, but it never happened: it had no chance",
    ]);
    const merged = combinedLive([without, shard("app-lie", { "app-lie": 1 })]);
    expect(merged && missedFaults(merged, true)).to.deep.equal([]);
  });

  it("is excused by --no-fail-if-short only if it was not drawn, and is no lie", () => {
    const shards = [shard("pause", {}), shard("pause", {}, { pause: "refused" }), shard("app-lie", {})];
    expect(shards.map((each) => missedFaults(each, false).length)).to.deep.equal([0, 1, 1]);
  });
});
