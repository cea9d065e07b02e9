import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";
import { MUTANTS } from "../../test/regression/mutants/catalogue/index.js";
import { inProject } from "../../test/support/project.js";
import { CASES, FLAWED, type Flawed, moduleOf, SAMPLE } from "../search/cases.js";
import { budgetLinesOf, cellOf, comparisonOf, harmOf, isSlower } from "../search/table.js";

describe("the search's benchmark", () => {
  it("has cases that exist and that bft accepts, and holds a third of them out", () => {
    const planted = CASES.filter(({ kind }) => kind === "planted").map(({ name }) => name);
    expect(MUTANTS.map(({ name }) => name)).to.include.members(planted);
    for (const flawed of FLAWED) addProtocol(`./benchmark-${flawed.name}.js`, moduleOf(flawed) as CustomProtocol);
    expect(new Set(CASES.map(({ name }) => name)).size).to.equal(CASES.length);
    expect(CASES.filter(({ isHeldOut }) => !isHeldOut).map(({ name }) => name)).to.include.members(SAMPLE);
    expect(3 * CASES.filter(({ isHeldOut }) => isHeldOut).length).to.be.at.least(CASES.length);
  });

  it("finds a liar that restarts the timers of the others for ever @long", () => {
    const flawed = FLAWED.find(({ name }) => name === "tendermint-prevote-restarts-timer") as Flawed;
    addProtocol("./benchmark-patient.js", moduleOf(flawed) as CustomProtocol);
    const search = viewSearchFor({ protocol: "./benchmark-patient.js", f: 1 }, { seed: 1 });
    let found: Finding | null = null;
    while (found === null && search.views < 10_000) found = search.next();
    const { violation, plan } = found as Finding;
    expect(violation.checker).to.equal("liveness");
    expect(violation.witness).to.include({ kind: "loop", views: 0 });
    expect(plan.heal.moves).to.have.length.within(1, 12);
  }).timeout(600_000);

  for (const [name, what, isStall] of [
    ["hotstuff-joins-two-timeouts", "two liars that end each view early", true],
    ["minimmit-any-block-cancels-timer", "a liar that cancels the timers of the others", true],
    ["gossip-eager-jump", "a liar that completes a certificate for the next round, in every round", true],
    ["twothree-no-second-vote", "votes that are split so that no certificate can form", true],
    ["fast-tendermint-tie", "three camps that a dozen lies in one view bind to three batches", true],
    ["gossip-no-repeat", "a replica that is alone in the next round", true],
    ["hotstuff-timeout-certificate-unlocks", "a proposal that gets votes against a lock", false],
    ["jolteon-volatile-timeout", "a vote after a timeout that a restart has erased", false],
    ["jolteon-compares-heights", "a block that extends an old certificate, and names it by a hash", false],
    ["monad-tip-unchecked", "a lie with a new block inside a certificate inside a report", false],
    ["monad-nec-view", "a liar that withholds one block in view after view", true],
    ["votor-counted-twice", "a fork whose decision has no vote to spare", false],
    ["qbft-replayed-changes", "a certificate from an earlier height", false],
    ["jolteon-equal-turns", "faulty leaders that alternate with correct ones", true],
    ["hotstuff-commit-across-one-gap", "a fork that needs secret quorums for two rivals", false],
    ["hotstuff-copy-batch-unchecked", "another batch under the id of a decided block", false],
    ["sailfish-stale-novotes", "an old certificate in the block of a DAG", false],
    ["mysticeti-undecided-anchor", "a DAG that passes over an undecided anchor", false],
    ["cordial-asks-the-final-leader", "a DAG that asks the wrong later leader", false],
  ] as const)
    it(`finds ${what} @long`, () => {
      const protocol = `./found-${name}.js`;
      const flawed = FLAWED.find((each) => each.name === name) as Flawed;
      addProtocol(protocol, moduleOf(flawed) as CustomProtocol);
      const { without = [], replicas } = flawed;
      const search = viewSearchFor({ protocol, f: 1, without, ...(replicas && { replicas }) }, { seed: 1, mayGrow: !replicas });
      let found: Finding | null = null;
      // A flaw that forks can also stall.
      const isMeant = () => found !== null && (found.violation.checker === "liveness") === isStall;
      while (!isMeant() && search.views < 10_000) found = search.next();
      expect(isMeant()).to.equal(true);
    }).timeout(600_000);

  it("lets a liar collude in a DAG whose blocks have both a batch and a certificate", async () => {
    const protocol = "./colluding-sailfish.js";
    addProtocol(protocol, (await import(inProject("test", "fixtures", "protocols", "sailfish.js"))).default);
    expect(simulate(drawPlan(1, { protocol, f: 1, liars: 1, size: "small", behaviour: "collude" })).violation).to.equal(null);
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

  it("counts a miss with the whole limit", () => {
    const results = [
      { ms: 1_000, found: "agreement, view-by-view" },
      { ms: 9_000, found: null },
    ];
    expect(cellOf(results)).to.equal("1/2   3.0 s");
  });

  it("finds a flaw, and compares the search with one that lacks an idea @long", function () {
    this.timeout(600_000);
    const main = fileURLToPath(new URL("../search/main.js", import.meta.url));
    const args = [main, "dbft", "--seeds", "1", "--without", "late-messages"];
    expect(execFileSync(process.execPath, args, { encoding: "utf8" })).to.match(
      /\n {2}dbft +1\/1 .* s +1\/1 .* s +\w+, [\w-]+\n/,
    );
  });
});
