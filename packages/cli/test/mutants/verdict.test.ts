import { combined, type MutantResult, type MutantState, type MutationReport, STATES } from "@bft/testing/mutants/report";
import { fillingJobs, laterPassMs, scheduleFor } from "@bft/testing/mutants/schedule";
import { mutationVerdictOf } from "@bft/testing/mutants/verdict";
import { faultlessPlans } from "@bft/testing/simulated/faultless";
import { expect } from "chai";
import { verdictLines } from "../../src/mutants/lines.ts";
import { progressText } from "../../src/mutants/progress.ts";
import { lineText } from "../../src/terminal/line.ts";

const searched = { views: 50_000, runs: 20, processorMs: 40_000, unconfirmed: 0, excused: 0, unfinished: 0 };
const location = { start: { line: 3, column: 7 }, end: { line: 3, column: 12 } };
const mutant = {
  id: "check-0123",
  kind: "check",
  location,
  original: "a < b",
  replacement: "true",
  change: "a < b → true",
} as const;
const resultIn = (state: MutantState): MutantResult => ({ ...mutant, state, by: "fork", reason: null, searched });

function verdictFor(states: readonly MutantState[], minCaught: number | null = null) {
  const report: MutationReport = {
    protocol: "./mine.ts",
    source: "",
    test: { code: "", release: "", options: "", seed: null },
    flags: "",
    isSelection: false,
    shard: null,
    seed: 1,
    endedAt: 0,
    isInterrupted: false,
    baseline: { searched, findings: [] },
    mutants: states.map(resultIn),
    notChanged: [],
  };
  return mutationVerdictOf({ report, seeds: [1], missing: [] }, minCaught);
}

describe("the verdict on mutants", () => {
  it("counts only caught copies and survivors, and is incomplete while one is untested", () => {
    expect(verdictFor(STATES)).to.include({ caught: 1, of: 3, outcome: "incomplete" });
  });

  it("fails only below --min-caught, which nothing reaches without a copy that counts", () => {
    const outcomes = [null, 50, 51].map((min) => verdictFor(["caught", "survived", "throws"], min).outcome);
    expect(outcomes).to.deep.equal(["measured", "measured", "failed"]);
    expect(verdictFor(["throws"], 50).outcome).to.equal("incomplete");
  });

  it("adds up the searches of a copy, and keeps the most that they have shown", () => {
    const after = (...states: readonly MutantState[]) => states.map(resultIn).reduce(combined, resultIn("untested"));
    expect(after("survived", "never-ran").state).to.equal("survived");
    expect(after("caught", "hangs", "survived")).to.nested.include({ state: "caught", "searched.runs": 80 });
  });

  it("fits into 80 columns, and gives each survivor's place, change and search", () => {
    const lines = verdictLines(verdictFor(STATES), { flags: "", page: null, width: 80 }).map(lineText);
    expect(lines.slice(0, 2)).to.deep.equal([
      "mine.ts:3:7  a < b → true",
      "  check-0123 survived 50k views and 20 other runs (40 s)",
    ]);
    const fates = Array.from({ length: 300 }, (_, index) => resultIn(index % 2 === 0 ? "caught" : "survived"));
    const bar = progressText({ pass: 1, fates, elapsedMs: 1, leftMs: 3_599_000 });
    expect([...lines, `${bar} `].filter(({ length }) => length > 80)).to.deep.equal([]);
  });
});

describe("the runs without a fault", () => {
  it("have no liar, lose no message, and keep all replicas to the end", () => {
    for (const { liars, actions, network, heal, replicas } of faultlessPlans({ protocol: "hotstuff", f: 1 })) {
      expect([liars, network.drop, heal.core.length, heal.deaf]).to.deep.equal([[], 0, replicas, []]);
      expect(actions.filter((action) => !("client" in action))).to.deep.equal([]);
    }
  });
});

describe("the time for mutants", () => {
  it("grows with the copies, unless a budget is given", () => {
    expect(scheduleFor(48, 2, null).expectedMs).to.equal(480_000);
    expect(scheduleFor(48, 2, 600_000).expectedMs).to.equal(600_000);
    expect(scheduleFor(48, 2, 1_000).expectedMs).to.equal(37_500);
  });

  it("goes to the survivors in equal parts, on all jobs", () => {
    expect(laterPassMs(60_000, 6, 2)).to.equal(20_000);
    expect(laterPassMs(100, 6, 2)).to.equal(null);
    expect(fillingJobs(["a", "b"], 3)).to.deep.equal(["a", "b", "a"]);
  });
});
