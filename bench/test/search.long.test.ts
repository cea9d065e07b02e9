import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import { MUTANTS } from "../../test/regression/mutants/catalogue/index.ts";
import { CASES, FLAWED, moduleOf, SAMPLE } from "../search/cases.ts";
import { budgetLinesOf, cellOf, comparisonOf, harmOf, isSlower, rateOf } from "../search/table.ts";

describe("the search's benchmark", () => {
  it("has cases that exist and that bft accepts, and holds a third of them out", () => {
    const planted = CASES.filter(({ kind }) => kind === "planted").map(({ name }) => name);
    expect(MUTANTS.map(({ name }) => name)).to.include.members(planted);
    for (const flawed of FLAWED) addProtocol(`./benchmark-${flawed.name}.js`, moduleOf(flawed) as CustomProtocol);
    expect(new Set(CASES.map(({ name }) => name)).size).to.equal(CASES.length);
    expect(CASES.filter(({ isHeldOut }) => !isHeldOut).map(({ name }) => name)).to.include.members(SAMPLE);
    expect(3 * CASES.filter(({ isHeldOut }) => isHeldOut).length).to.be.at.least(CASES.length);
  });

  it("tells a difference from chance, and an unclear result from no difference", () => {
    const times = (...all: number[]) => all.map((ms) => ({ ms, found: null }));
    const ours = times(100, 100, 100, 100);
    expect(comparisonOf(ours, times(190, 210, 190, 210))).to.equal("2.00 times as long (1.82 to 2.19): slower");
    expect(comparisonOf(ours, times(50, 800, 50, 800))).to.match(/^2.00 .*: unclear$/);
    expect(comparisonOf(ours, times(99, 101, 99, 101))).to.match(/: the same$/);
    expect(comparisonOf(times(100), times(50))).to.equal("0.50 times as long: unclear");
  });

  it("sums up forks and stalls apart, and names a case that has become slower", () => {
    const result = (ms: number, found: string | null = "liveness, view-by-view") => [{ ms, found }];
    expect([result(1), result(1, "agreement, complete"), result(1, null)].map(harmOf)).to.deep.equal([
      "stalls",
      "forks and others",
      "never found",
    ]);
    expect([result(4_000), result(2_500), result(2_100, null)].map((ours) => isSlower(ours, result(2_000)))).to.deep.equal([
      true,
      false,
      true,
    ]);
  });

  it("names the longest overrun of the limit, and the cases that have ended unconfirmed", () => {
    const miss = { ms: 6_000, found: null };
    const cases = [
      { name: "quick", results: [{ ...miss, overrunMs: 20 }] },
      { name: "endless", results: [miss, { ...miss, overrunMs: 9_500, isUnconfirmed: true }] },
    ];
    expect(budgetLinesOf(cases)).to.deep.equal(["longest overrun of the limit: 9.5 s, in endless", "ended unconfirmed: endless"]);
  });

  it("gives the rate per run, and not the share of the cases that any seed has found", () => {
    const hit = { ms: 1_000, found: "agreement, view-by-view" };
    const miss = { ms: 9_000, found: null };
    const rate = rateOf([
      [hit, hit],
      [hit, miss],
      [miss, hit],
      [miss, miss],
    ]);
    expect(rate).to.equal("found in 4 of 8 runs (50%); cases found with every seed: 1, with some: 2, with none: 1");
  });

  it("counts a miss with the whole limit", () => {
    const results = [
      { ms: 1_000, found: "agreement, view-by-view" },
      { ms: 9_000, found: null },
    ];
    expect(cellOf(results)).to.equal("1/2   3.0 s");
  });

  it("finds a flaw, and compares the search with one that lacks an idea", function () {
    this.timeout(600_000);
    const main = fileURLToPath(new URL("../search/main.ts", import.meta.url));
    const args = [main, "dbft", "--seeds", "1", "--limit", "300", "--without", "late-messages"];
    expect(execFileSync(process.execPath, args, { encoding: "utf8" })).to.match(
      /\n {2}dbft +1\/1 .* s +1\/1 .* s +\w+, [\w-]+\n/,
    );
  });
});
