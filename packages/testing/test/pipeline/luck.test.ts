import { expect } from "chai";
import { lapsedMarks } from "../../src/folder/known.ts";
import { ASSUMED_LUCK, type Luck, type LuckyRun, replayUntilSure, runsNeeded } from "../../src/pipeline/luck.ts";

async function replayed(luck: Luck, resultOf: (run: number) => LuckyRun<string>, withinMs = Number.POSITIVE_INFINITY) {
  let runs = 0;
  const { outcome, reason } = await replayUntilSure(luck, withinMs, async (run) => {
    runs = run;
    return resultOf(run);
  });
  return { outcome, runs, reason };
}
const CLEAN = { doubt: null };

describe("the replay of a finding that depends on luck", () => {
  it("makes the more runs the less often the finding has shown", () => {
    const records = [ASSUMED_LUCK.exactChain, ASSUMED_LUCK.scenario, ASSUMED_LUCK.varyingChain, { runs: 30, shown: 3 }];
    expect(records.map(runsNeeded)).to.deep.equal([5, 11, 37, 64]);
  });

  it("finds a bug that shows only in a late run, and calls the finding fixed only after the last one", async () => {
    const inRun = (wanted: number) => (run: number) => (run === wanted ? { finding: "bug" } : CLEAN);
    expect(await replayed(ASSUMED_LUCK.varyingChain, inRun(37))).to.include({ outcome: "failed", runs: 37 });
    expect(await replayed(ASSUMED_LUCK.varyingChain, inRun(38))).to.include({ outcome: "passed", runs: 37 });
  });

  it("doesn't count a run that has not put the finding to the test", async () => {
    const everyOther = (run: number) => (run % 2 === 0 ? { doubt: "refused" } : CLEAN);
    expect(await replayed(ASSUMED_LUCK.exactChain, everyOther)).to.include({ outcome: "passed", runs: 9 });
    expect(await replayed(ASSUMED_LUCK.exactChain, () => ({ doubt: "refused" }))).to.include({ outcome: "stale", runs: 3 });
  });

  it("has no verdict if the time is up, or if no number of runs that it would make is enough", async () => {
    const late = await replayed(ASSUMED_LUCK.scenario, () => CLEAN, 0);
    expect(late).to.include({ outcome: "not-shown", runs: 1 });
    expect(late.reason).to.contain("only 11 runs make luck unlikely").and.contain("--budget");
    expect(await replayed({ runs: 30, shown: 0 }, () => CLEAN)).to.include({ outcome: "not-shown", runs: 500 });
  });

  it("lets its mark cover other findings only while it shows", () => {
    const known = new Map([["crash-0123abcd", "later"]]);
    for (const file of ["crash-0123abcd.json", "crash-0123abcd.yaml"]) {
      const lapsed = ["failed", "not-shown", "passed"].map(
        (outcome) => lapsedMarks(known, [{ file, outcome, reason: null }]).length,
      );
      expect(lapsed).to.deep.equal([0, 1, 1]);
    }
  });
});
