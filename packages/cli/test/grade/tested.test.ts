import type { SimulationStats } from "@bft/sim";
import { programProtocol } from "@bft/sim/program";
import { expect } from "chai";
import { Tested } from "../../src/grade/tested.ts";

function linesFor(declares: object | null, ...seeds: readonly NonNullable<SimulationStats["tested"]>[]): readonly string[] {
  const answer = JSON.stringify(declares === null ? [] : [{ do: "declare", tolerates: "lies", ...declares }]);
  const tested = new Tested();
  for (const each of seeds) tested.add({ tested: each } as SimulationStats);
  const lines = tested.lines(programProtocol("mine", () => ({ ask: () => answer, end() {} })));
  return lines.map((line) => line.map(({ text }) => text).join(""));
}

describe("the last lines of a search in a program", () => {
  it("count the seeds in which each lie took effect, and name the offered lies that never did", () => {
    const declares = { signs: true, restarts: false, lies: { "other-value": "", "hide-lock": "" } };
    expect(
      linesFor(declares, { lies: { twin: 9, "other-value": 1 }, heights: 10 }, { lies: { twin: 1 }, heights: 5 }),
    ).to.deep.equal([
      "lies that took effect: twin in 2 seeds, other-value in 1; decisions compared at 15 heights",
      "not tested: the lie hide-lock, which no liar has tried; restarts of correct replicas",
    ]);
  });

  it("warn if no lie took effect, and no decision was compared", () => {
    const [first, second] = linesFor({ signs: true }, { lies: { twin: 0 }, heights: 0 });
    expect(first).to.equal("no lie took effect");
    expect(second).to.match(/the lie twin, which never.*offers no lies.*reported no decision/);
  });

  it("tell a student how to get twins", () => {
    expect(linesFor(null, { lies: { silent: 1 }, heights: 0 })[1]).to.include("--set mode=twins");
  });

  it("are left out for an engine that tolerates only crashes", () => {
    expect(linesFor({ tolerates: "crashes" }, { lies: {}, heights: 0 })).to.deep.equal([]);
  });
});
