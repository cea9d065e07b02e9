import { type Outcome, runScenario, type Scenario, SimStage } from "@bft/sim/scenario";
import { expect } from "chai";
import { entryLines, introLines, questionIn, questionListLines } from "../../src/scenario/lines.ts";
import { loadScenario, questionScenarios } from "../../src/scenario/load.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

const COLUMNS = 80;
const ROWS_MAX = 50;

const questions = await questionScenarios();

function play(scenario: Scenario, withoutLies = false): Promise<Outcome> {
  const { faults, service, sim } = scenario;
  return runScenario(
    scenario,
    new SimStage({ protocol: "pbft", faults, service, seed: 1 }, sim, withoutLies),
    withoutLies,
    () => undefined,
  );
}

describe("the questions about PBFT", () => {
  for (const scenario of questions)
    it(`${scenario.name} shows its answer, checks all that it shows, and fits a terminal`, async () => {
      const { verdict, entries } = await play(scenario);
      const lines = [...introLines(scenario, COLUMNS), ...entries.flatMap((entry) => entryLines(entry, COLUMNS))];
      const screen = `\n${lines.map(lineText).join("\n")}\n`;
      expect(verdict, screen).to.equal("held");
      const shown = entries.filter(({ kind }) => kind === "show").map((entry) => entry.verdict);
      expect(new Set(shown), screen).to.deep.equal(new Set(["held"]));
      expect(Math.max(...lines.map(lineWidth)), screen).to.be.at.most(COLUMNS);
      expect(lines.length, screen).to.be.at.most(ROWS_MAX);
    });

  it("sell the seat only once if the replicas keep their votes on disk", async () => {
    const { verdict, requests } = await play(await loadScenario("forgotten-votes"), true);
    expect(verdict).to.equal("held");
    expect(requests.slice(-2).map(({ answer }) => answer?.results[0]?.value)).to.deep.equal(["yes", "no"]);
  });

  it("have a client that is honest under --honest, so that the primary gets its request", async () => {
    const scenario = await loadScenario("lying-client");
    const { verdict, requests } = await play(scenario, true);
    expect([verdict, requests[0]?.answer?.results.length]).to.deep.equal(["held", 1]);
  });

  it("are found by their names, and need no --sim", async () => {
    for (const { name } of questions)
      expect(await loadScenario(name))
        .to.include({ name })
        .and.to.have.property("sim");
  });

  it("take one line each in the list, with their names and in their order", () => {
    const lines = questionListLines(questions, COLUMNS).map(lineText);
    expect(lines).to.have.length(questions.length + 2);
    const rows = lines.slice(1, -1).map((line) => /^(\S+) +(.*\?) *$/.exec(line)?.slice(1));
    expect(rows).to.deep.equal(questions.map(({ about, name }) => [name, questionIn(about)]));
  });
});
