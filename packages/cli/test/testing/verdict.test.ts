import { idOf } from "@bft/testing/folder/ids";
import { verdictJson } from "@bft/testing/report/json";
import type { ReplayResult } from "@bft/testing/report/report";
import { fromStored, type StoredReport } from "@bft/testing/report/stored";
import { verdictOf } from "@bft/testing/report/verdict";
import { expect } from "chai";
import { CLEAN, ID, NOTHING, STALL, type StoredFinding } from "../../../testing/test/report/examples.ts";
import { lineText } from "../../src/terminal/line.ts";
import { junitOf } from "../../src/testing/junit.ts";
import { summaryLines, verdictLines } from "../../src/testing/lines.ts";

const judged = (report: Partial<StoredReport>, ...known: readonly string[]) =>
  verdictOf({ reports: [fromStored({ ...CLEAN, ...report })], missing: [] }, new Map(known.map((id) => [id, "why"])), "folder");
const replayedAs = (outcome: ReplayResult["outcome"]) => ({ replays: [{ file: STALL.file, outcome, reason: null }] });

describe("the verdict of bft test", () => {
  it("says that a finding has no counterexample yet", () => {
    const lines = verdictLines(judged({ findings: [STALL] }), 120).map(lineText);
    expect(lines.join()).to.include("has not explained this finding");
  });

  it("fails for a finding, unless that very one is known", () => {
    expect(judged({ findings: [STALL] }, "stall-ffffffff").outcome).to.equal("failed");
    expect(judged({ findings: [STALL] }, ID).outcome).to.equal("passed");
  });

  it("gives no pass if no thread has seen a replica execute, unless the search was too short to tell", () => {
    const thread = (hasExecuted: boolean) => ({ messages: [], stretches: [], hasExecuted });
    const idle = { unused: [thread(false)], effort: { unit: "views", count: 1_000 } } as const;
    expect(judged(idle).outcome).to.equal("incomplete");
    expect(judged({ ...idle, findings: [STALL] }, ID).outcome, "a known stall").to.equal("incomplete");
    expect(judged({ ...idle, unused: [thread(false), thread(true)] }).outcome).to.equal("passed");
    expect(judged({ ...idle, effort: { unit: "views", count: 10 } }).obstacles.join()).to.match(
      /^the search was too short[^,]*$/,
    );
    expect(judged({ ...idle, unused: [{ messages: [], stretches: [] }] }).outcome, "release 0.8.0").to.equal("passed");
  });

  it("knows a finding that needs other faults only if the id has a star, and never one with another symptom", () => {
    const like = (change: Partial<StoredFinding>) => ({ findings: [{ ...STALL, ...change, id: idOf({ ...STALL, ...change }) }] });
    const [id, related] = [idOf(STALL), like({ needs: ["restarts", "lies"] })];
    expect(judged(related, id).outcome).to.equal("failed");
    expect(judged(related, `${id}*`)).to.deep.include({ outcome: "passed", absent: [] });
    for (const other of [{ symptom: "a > b" }, { checker: "agreement" }])
      expect(judged(like(other), `${id}*`).outcome).to.equal("failed");
    expect(judged(replayedAs("passed"), `${ID}*`).absent[0]?.state).to.equal("gone");
  });

  it("names the shard if it is about only one", () => {
    expect(summaryLines(judged({ shard: { index: 2, of: 2 } }), 120).map(lineText)[0]).to.contain("in shard 2 of 2");
  });

  it("doesn't pass where it hasn't looked", () => {
    for (const report of [{ tried: NOTHING }, { tried: NOTHING, ...replayedAs("stale") }, replayedAs("unreadable")])
      expect(judged(report).outcome).to.equal("incomplete");
    expect(judged({ isInterrupted: true }).outcome).to.equal("interrupted");
  });

  it("calls a known finding gone only if its transcript passes", () => {
    const states = [replayedAs("passed"), replayedAs("stale"), {}].map((report) => judged(report, ID).absent[0]?.state);
    expect(states).to.deep.equal(["gone", "not-seen", "not-seen"]);
  });

  it("claims only that one run passes, if it has replayed a finding without a search", () => {
    const verdict = judged({ ...replayedAs("passed"), tried: { ...CLEAN.tried, views: 0, runs: 0 } }, ID);
    expect([verdict.outcome, verdict.absent[0].state]).to.deep.equal(["passed", "gone"]);
    expect(summaryLines(verdict, 200).map(lineText).join()).to.contain("only this one run passes").and.not.contain("gone");
  });

  it("is inconclusive if a suspected stall has no verdict, and gives the command that finishes that run", () => {
    const run = { file: "unconfirmed-10000000.txt", suspicion: "stall", transcript: "" };
    const verdict = judged({ unconfirmedRuns: [{ ...run, unjudged: "stall" }] });
    const lines = summaryLines(verdict, 200).map(lineText);
    expect(verdictJson(verdict)).to.include({ outcome: "incomplete", inconclusive: true });
    expect(lines[0]).to.equal("inconclusive: 0 new findings, 0 known; 1 suspected stall is unconfirmed");
    expect(lines.at(-1)).to.contain(`bft sim replay ${verdict.unconfirmedRuns[0].file}`);
    expect(verdictJson(judged({ unconfirmedRuns: [run] })).inconclusive).to.equal(false);
  });

  it("is inconclusive if an episode on real processes has no verdict", () => {
    const counts = { episodes: 30, withDown: 0, requests: 99, failedRequests: 0, queries: 0, discardedBytes: 0 };
    const clean = { ...CLEAN, live: { ...counts, faults: { restart: 30 }, whyNot: {}, scenarioFlags: "" } };
    const run = { file: "unconfirmed-10000000.yaml", suspicion: "a block is pruned", unjudged: "run" as const, transcript: "" };
    const unjudged = { ...clean, tried: { ...NOTHING, runs: 2, unconfirmed: 1 }, unconfirmedRuns: [run] };
    const gathered = { reports: [clean, unjudged].map(fromStored), missing: [] };
    const verdict = verdictOf(gathered, new Map(), "folder");
    expect(verdictJson(verdict)).to.include({ outcome: "incomplete", inconclusive: true });
    expect(lineText(summaryLines(verdict, 200)[0])).to.equal("inconclusive: 0 new findings, 0 known; 1 episode got no verdict");
    expect(junitOf(verdict)).to.include(`name="${run.file}"><skipped message="a block is pruned"`);
    expect(verdictOf(gathered, new Map(), "folder", false).outcome).to.equal("passed");
    expect(judged({ ...clean, tried: { ...NOTHING, runs: 2 } })).to.include({ outcome: "passed", isInconclusive: false });
  });

  it("says in its first line that a search was too short, and passes then only if the user asks", () => {
    const short: StoredReport = { ...CLEAN, effort: { unit: "views", count: 600 } };
    const strictly = (...more: StoredReport[]) =>
      verdictOf({ reports: [fromStored(short), ...more.map(fromStored)], missing: [] }, new Map(), "folder");
    const lenient = verdictOf({ reports: [fromStored(short)], missing: [] }, new Map(), "folder", false);
    expect(summaryLines(lenient, 120).map(lineText)[0]).to.equal(
      "passed: 0 new findings, 0 known; the search was too short to mean anything",
    );
    expect(junitOf(strictly())).to.include('<error message="the search was too short');
    expect(junitOf(lenient)).to.include('<skipped message="the search was too short');
    expect(strictly()).to.deep.include({ outcome: "incomplete", tooShort: { unit: "views", count: 600, needed: 1000 } });
    expect(strictly(short)).to.deep.include({ outcome: "passed", tooShort: null });
  });

  it("has a class, a time and a text for the readers of JUnit XML, and no folder in a name", () => {
    const xml = junitOf(
      judged({ ...replayedAs("passed"), test: { ...CLEAN.test, protocol: "src/mine.ts" }, obstacles: ["why"] }),
    );
    expect(xml).to.include(`<testcase classname="bft.mine_ts" time="0" name="${STALL.file}">`);
    expect(xml).to.include('<error message="why">why</error>');
  });

  it("is a failure, a skipped test or an error in JUnit XML", () => {
    expect(junitOf(judged({ findings: [STALL] }))).to.include(`name="${ID}"><failure message="a &#60; b">`);
    expect(junitOf(judged({ findings: [STALL] }, ID))).to.include('tests="2" failures="0" errors="0" skipped="1"');
    expect(junitOf(judged({ tried: NOTHING }))).to.include('tests="1" failures="0" errors="1"');
  });
});
