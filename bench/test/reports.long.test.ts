import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseTranscript } from "@bft/sim";
import { loadOwnProtocol, tracerFor } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { told } from "../../packages/counterexamples/test/report/told.ts";
import { scaled } from "../../test/support/profile.ts";
import { changedLines, REPORT_CASES, writeCase } from "../reports/cases.ts";
import { CASES } from "../search/cases.ts";

/** The faulty line of each is a suspect. */
const SAMPLE = ["paxos-takes-lowest-ballot", "jolteon-volatile-vote"];
/** A vote goes to the leader first, and later to all. Only then does its sender count it. */
const REPEATS_VOTES = "hotstuff-joins-two-timeouts";

describe("the benchmark of reports", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "bft-reports-"));
  });
  after(() => rmSync(folder, { recursive: true }));

  it("has no case from the search's held-out third", () => {
    const heldOut = CASES.filter(({ isHeldOut }) => isHeldOut).map(({ name }) => name);
    expect(REPORT_CASES.filter(({ name }) => heldOut.includes(name))).to.deep.equal([]);
  });

  it("takes the changed lines as the faulty place, or else the two beside a gap", () => {
    expect(changedLines("a\nb\nc", "a\nB\nc")).to.deep.equal([2]);
    expect(changedLines("a\nc", "a\nb\nc")).to.deep.equal([2]);
    expect(changedLines("a\nb\n// note\nc\nd", "a\n// note\nc\nd")).to.deep.equal([1, 3]);
  });

  for (const subject of REPORT_CASES.filter(({ name }) => scaled([...SAMPLE, REPEATS_VOTES].includes(name), true)))
    it(`checks the claims of the report about ${subject.name}, ${subject.isHeldOut ? "held out" : "for tuning"}`, () => {
      const { protocol, transcript } = writeCase(subject, mkdtempSync(join(folder, "case-")));
      loadOwnProtocol(protocol);
      const parsed = parseTranscript(transcript);
      if (!parsed.ok) expect.fail(parsed.error);
      const { report, claims } = told(parsed.transcript.plan, tracerFor(protocol));
      const { suspects } = report;
      expect(claims.flatMap(([claim, holds]) => (holds ? [] : claim))).to.deep.equal([]);
      expect(suspects.length).to.be.within(1, 3);
      expect(suspects.flatMap(({ lines }) => lines).length).to.be.at.most(15);
      if (SAMPLE.includes(subject.name)) expect(suspects.map(({ line }) => line)).to.include.members(subject.faulty);
    }).timeout(300_000);
});
