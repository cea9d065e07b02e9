import { type Entry, type Outcome, parseScenario, type Scenario } from "@bft/sim/scenario";
import { expect } from "chai";
import {
  entryLines,
  introLines,
  outcomeLines,
  scenarioExitCode,
  scenarioListJson,
  scenarioListLines,
} from "../../src/scenario/lines.ts";
import { lineText } from "../../src/terminal/line.ts";
import { OUTCOME } from "./outcome.ts";

const ENTRY: Entry = { at: 1234, step: 3, kind: "kill", say: null, did: "replica 0 is killed", verdict: "done", why: null };

function scenario(): Scenario {
  const result = parseScenario(
    "name: mine\nabout: |\n  A first sentence: it is short. And a second one.\n\n  Another paragraph.\nquestion: Why?\nprotocols: [pbft]\nsteps: [heal]",
  );
  if (!result.ok) throw new Error("no scenario");
  return result.scenario;
}

const texts = (lines: Parameters<typeof lineText>[0][]) => lines.map(lineText);

describe("the output of `bft scenario`", () => {
  it("begins with the scenario's description and a question to think about", () => {
    expect(texts([...introLines(scenario(), 60)])).to.deep.equal([
      "mine",
      "  A first sentence: it is short. And a second one.",
      "  Another paragraph.",
      "",
      "  Think first: Why?",
    ]);
  });

  it("says when and why each step happened", () => {
    expect(texts([...entryLines({ ...ENTRY, say: "It crashes, as all things do in the end." }, 44)])).to.deep.equal([
      "  3   1.23 s  It crashes, as all things do",
      "              in the end.",
      "              replica 0 is killed",
    ]);
  });

  it("explains steps that did not go as expected", () => {
    expect(texts([...entryLines({ ...ENTRY, verdict: "held", why: "a checker's words" }, 80)])).to.deep.equal([
      "  3   1.23 s  as expected  replica 0 is killed",
    ]);
    expect(texts([...entryLines({ ...ENTRY, verdict: "failed", why: "expected no\nanswer" }, 80)])).to.deep.equal([
      "  3   1.23 s  NOT AS EXPECTED  replica 0 is killed",
      "              expected no\\nanswer",
    ]);
    expect(texts([...entryLines({ ...ENTRY, verdict: "skipped" }, 80)])).to.deep.equal([
      "  3   1.23 s  skipped  replica 0 is killed",
    ]);
  });

  it("shows no event for the end of a run if the outcome is as expected", () => {
    const end: Entry = { ...ENTRY, kind: "end", step: null, did: "PBFT broke agreement", verdict: "held" };
    expect(entryLines(end, 80)).to.deep.equal([]);
    expect(texts([...entryLines({ ...end, verdict: "failed", why: "why" }, 80)])[0]).to.match(
      /NOT AS EXPECTED {2}PBFT broke agreement$/,
    );
  });

  it("ends with the properties that held", () => {
    expect(texts([...outcomeLines(OUTCOME, 100)])).to.deep.equal([
      "  PBFT held, as expected",
      "    agreement  held: no two correct replicas executed different operations at the same sequence",
      "               number",
      "    clients    their answers are linearizable",
      "    cost       120 messages for 1 answered operation",
    ]);
  });

  it("names two replicas that executed different operations for the same sequence number", () => {
    const broken: Outcome = {
      ...OUTCOME,
      verdict: "failed",
      liars: [0],
      agreement: "broken",
      linearizable: false,
      violations: [
        { checker: "agreement", at: 1, what: "The quorums {0,1} and {0,2} meet only in the liar 0.", replicas: [1, 2], seq: 2 },
      ],
      why: "The quorums {0,1} and {0,2} meet only in the liar 0.",
      divergence: {
        seq: 2,
        sides: [
          { replica: 1, view: 0, operations: ["set x 1", "set x 2"] },
          { replica: 2, view: 0, operations: [] },
        ],
      },
      cost: { messages: 1, operations: 2, lies: 1 },
    };
    expect(texts([...outcomeLines(broken, 120)])).to.deep.equal([
      "  PBFT did NOT behave as expected",
      `    agreement  broken: at sequence number 2, replica 1 executed "set x 1" and "set x 2" and replica 2 executed nothing`,
      "    why        The quorums {0,1} and {0,2} meet only in the liar 0.",
      "    clients    their answers are not linearizable, so no order of the operations explains them",
      "    liars      replica 0, with 1 lie",
      "    cost       1 message for 2 answered operations",
    ]);
    expect(texts([...outcomeLines({ ...broken, verdict: "held" }, 120)])[0]).to.equal("  PBFT broke, as expected");
    const unknown: Outcome = { ...OUTCOME, verdict: "not-run", agreement: "broken", linearizable: null };
    expect(texts([...outcomeLines(unknown, 120)]).slice(0, 3)).to.deep.equal([
      "  PBFT could not finish the scenario",
      "    agreement  broken",
      "    clients    it is not known whether their answers are linearizable",
    ]);
  });

  it("comes with exit code 0 only if every protocol behaves as expected", () => {
    const codes = (["held", "failed", "not-run", "unknown"] as const).map((verdict) =>
      scenarioExitCode([OUTCOME, { ...OUTCOME, verdict }]),
    );
    expect(codes).to.deep.equal([0, 1, 2, 2]);
  });

  it("lists each scenario with the first sentence of its description", () => {
    expect(texts([...scenarioListLines([scenario()], 80)])).to.deep.equal(["mine  A first sentence: it is short.", "      PBFT"]);
    expect(scenarioListJson([scenario()]).scenarios[0]).to.deep.include({ name: "mine", protocols: ["pbft"], faults: 1 });
  });
});
