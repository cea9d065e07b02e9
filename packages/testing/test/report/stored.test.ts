import { expect } from "chai";
import { fromStored, type StoredReport, toStored } from "../../src/report/stored.ts";
import { CLEAN, NOTHING, STALL } from "./examples.ts";

const TRIED = { ...NOTHING, views: 7, runs: 3 };
const SIZES = { replicas: 4, faults: 1, liars: 1, openings: 2, openingsDone: 2, states: 7, choices: 9, samples: 3 };
const SINGLE_SHOT = {
  ...SIZES,
  isComplete: true,
  hasAllInputs: true,
  phases: null,
  obstacle: null,
  holds: ["agreement"],
  covered: [],
};
const COUNTS = { episodes: 5, withDown: 1, requests: 9, failedRequests: 0, queries: 0, discardedBytes: 0 };

const REPORTS: Readonly<Record<string, readonly [StoredReport, tried: object]>> = {
  "a protocol with a log": [
    { ...CLEAN, tried: TRIED },
    { views: 7, runs: 3 },
  ],
  "a single-shot protocol": [
    { ...CLEAN, tried: TRIED, classic: { ...SINGLE_SHOT, untested: [] } },
    { states: 7, samples: 3 },
  ],
  "a real cluster": [
    { ...CLEAN, isProgram: true, tried: { ...NOTHING, runs: 3 }, live: { ...COUNTS, faults: {}, whyNot: {}, scenarioFlags: "" } },
    { clusters: 3 },
  ],
};

const asFile = (report: StoredReport) => JSON.parse(JSON.stringify(report));

describe("the file of a shard", () => {
  for (const [subject, [stored, tried]] of Object.entries(REPORTS))
    it(`is read in the units of ${subject}, and written as before`, () => {
      expect(fromStored(stored).coverage.tried).to.deep.equal(tried);
      expect(asFile(toStored(fromStored(stored)))).to.deep.include(stored);
    });

  it("keeps the text of a replayed finding apart from that of a new one", () => {
    const findings = [STALL, { ...STALL, transcript: null, keptText: "earlier" }].map((each) => ({ ...each, formerIds: [] }));
    const report = fromStored({ ...CLEAN, findings });
    expect(report.findings.map(({ isReplayed, text }) => [isReplayed, text])).to.deep.equal([
      [false, "script"],
      [true, "earlier"],
    ]);
    expect(asFile(toStored(report)).findings).to.deep.equal(findings);
  });
});
