import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Counterexample, explainPlan } from "@bft/counterexamples";
import { type Plan, parseTranscript } from "@bft/sim";
import { loadOwnProtocol, tracerFor } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { textsIn, told, trueStory } from "../../../counterexamples/test/report/told.ts";
import { storyLines } from "../../src/sim/story.ts";
import { lineText } from "../../src/terminal/line.ts";

describe("the report about a declared chain in which all replicas propose and echo", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-chain-"));
  });
  after(() => rmSync(folder, { recursive: true }));

  function planOf(name: string, find: string, replacement: string): Plan {
    const file = path.join(folder, `${name}.js`);
    writeFileSync(file, readFileSync(inProject("test", "fixtures", "protocols", "icc.js"), "utf8").replace(find, replacement));
    loadOwnProtocol(file);
    const text = readFileSync(inProject("packages", "cli", "test", "sim", "findings", `${name}.txt`), "utf8");
    const parsed = parseTranscript(text.replace(/^protocol: .*/m, () => `protocol: ${file}`));
    return parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error);
  }

  const cellsIn = ({ grid }: Counterexample) => grid.rows.flatMap(({ cells }) => cells?.flat() ?? []).map(({ text }) => text);

  describe("whose blocks need not extend their certificate", () => {
    let plan: Plan;
    let fork: ReturnType<typeof told>;
    before(() => {
      plan = planOf("icc-any-parent", " && notarization.id === parent", "");
      fork = told(plan, tracerFor(plan.protocol));
    });
    const refutedIn = (report: Counterexample) => fork.check(report).flatMap(([claim, holds]) => (holds ? [] : claim));
    const reworded = (from: string, to: string) => JSON.parse(JSON.stringify(fork.report).replaceAll(from, to));

    it("names the declared parent, and suspects the check that accepts the block", () => {
      expect(refutedIn(fork.report)).to.deep.equal([]);
      expect(textsIn(fork.report, "cause").join(" ")).to.include('names the block for "set x b" in round 1 as its parent');
      const lines = fork.report.suspects.map(({ file, line }) => readFileSync(file, "utf8").split("\n")[line - 1]?.trim());
      expect(lines).to.include("return notarization.round === round - 1;");
    });

    it("has claims that refute another parent, another round, and another order of the rows", () => {
      const { report } = fork;
      expect(refutedIn(reworded('child of \\"set x b', 'child of \\"set x a'))).to.include('a child of "set x a" in round 2');
      expect(refutedIn(reworded("in round 1.", "in round 7.")).join()).to.include("although it has sent");
      const reversed = refutedIn({ ...report, grid: { ...report.grid, rows: report.grid.rows.toReversed() } });
      expect(reversed.join()).to.include("follows its causes").and.include("follows its earlier steps");
    });

    it("prints both executions in its picture", () => {
      expect(
        storyLines(fork.report, 100)
          .map(lineText)
          .join("\n")
          .match(/EXECUTES/g),
      ).to.have.length(2);
    });

    it("tells the fork behind a wrong answer, if agreement is not checked", () => {
      const report = explainPlan({ ...plan, without: ["agreement"] }) ?? expect.fail();
      expect(report.headline).to.match(/^A wrong answer: .* The run has a fork at height 1: /);
      expect(cellsIn(report)).to.include.members(["EXECUTES a", "EXECUTES b"]);
    });
  });

  it("tells two blocks with one batch apart, draws an echo below its proposal, and dates an old field", () => {
    const plan = planOf("icc-ban-stays", "pool, draft: null, backed: [], banned: []", "pool, draft: null, backed: []");
    const report = trueStory(plan, tracerFor(plan.protocol));
    expect(cellsIn(report)).to.include.members(["a': 2 of 3", "a: 1 of 3", "passes on a'", "draft = empty@2"]);
    expect(textsIn(report, "lines").join()).to.include("banned = [0] (unchanged since round 1)");
  });

  it("ends for a livelock with many echoes, and suspects the timer that runs on", () => {
    const plan = planOf("icc-timer-runs-on", "rank * step, my.round", "rank * step");
    const [first] = explainPlan(plan, tracerFor(plan.protocol))?.suspects ?? [];
    expect(first?.lines.find(({ rank }) => rank === 0)?.value).to.include('the timer "rank1" not restarted since round 1');
  }).timeout(300_000);
});
