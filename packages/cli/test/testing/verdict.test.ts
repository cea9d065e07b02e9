import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { idOf, knownIn } from "@bft/testing/folder/known";
import { gather, saveFindings, saveReport } from "@bft/testing/report/merge";
import type { Entry, Replay, Report } from "@bft/testing/report/stored";
import { verdictOf } from "@bft/testing/report/verdict";
import { expect } from "chai";
import { lineText } from "../../src/terminal/line.js";
import { explains } from "../../src/test/findings.js";
import { junitOf } from "../../src/testing/junit.js";
import { summaryLines } from "../../src/testing/lines.js";

const ID = "stall-0123abcd";
const STALL: Entry = {
  id: ID,
  checker: "liveness",
  harm: "stall",
  symptom: "a < b",
  needs: [],
  what: "",
  leads: [],
  runs: 2,
  file: `${ID}.txt`,
  transcript: "script",
  story: [],
};
const NOTHING = { views: 0, runs: 0, unconfirmed: 0, unexamined: 0 };
const CLEAN: Report = {
  test: { protocol: "pbft", code: null, release: "1", options: "", seed: 7 },
  shard: null,
  isProgram: false,
  seed: 7,
  endedAt: 1,
  processorMs: 1,
  isInterrupted: false,
  replays: [],
  findings: [],
  tried: { ...NOTHING, views: 10 },
  notTried: [],
  notTested: [],
  unused: [],
  obstacles: [],
};

const judged = (report: Partial<Report>, ...known: readonly string[]) =>
  verdictOf({ reports: [{ ...CLEAN, ...report }], missing: [] }, new Map(known.map((id) => [id, "why"])), "folder");
const replayedAs = (outcome: Replay["outcome"]) => ({ replays: [{ file: STALL.file, outcome, reason: null }] });

describe("the verdict of bft test", () => {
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
    expect(judged({ ...idle, effort: { unit: "views", count: 10 } }).outcome).to.equal("passed");
    expect(judged({ ...idle, unused: [{ messages: [], stretches: [] }] }).outcome, "release 0.8.0").to.equal("passed");
  });

  it("knows a finding that needs other faults only if the id has a star, and never one with another symptom", () => {
    const like = (change: Partial<Entry>) => ({ findings: [{ ...STALL, ...change, id: idOf({ ...STALL, ...change }) }] });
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

  it("says in its first line that a search was too short, and doesn't pass then if the user asks", () => {
    const short: Report = { ...CLEAN, effort: { unit: "views", count: 600 } };
    const strictly = (...more: Report[]) => verdictOf({ reports: [short, ...more], missing: [] }, new Map(), "folder", true);
    expect(summaryLines(judged(short), 120).map(lineText)[0]).to.equal(
      "passed: 0 new findings, 0 known; the search was too short to mean anything",
    );
    expect(junitOf(judged(short))).to.include('<skipped message="the search was too short');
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

describe("the folder of bft test", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-test-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  function knownFrom(content: string | Buffer) {
    writeFileSync(path.join(folder, "known.txt"), content);
    return [...knownIn(folder)];
  }
  function saveShard(index: number, report: Partial<Report> = {}): void {
    const shard = { index, of: 3 };
    saveReport(folder, shard, { ...CLEAN, shard, ...report });
  }
  const merge = () => verdictOf(gather([folder], expect.fail), new Map(), folder);

  it("has known findings as people type and save them", () => {
    for (const content of [`# c\r\n\r\n  ${ID}:\tsee #4 \r\n`, Buffer.from(`\ufeff${ID.toUpperCase()} see #4`, "utf16le")])
      expect(knownFrom(content)).to.deep.equal([[ID, "see #4"]]);
    expect(knownFrom(`${ID}* see #4`)).to.deep.equal([[`${ID}*`, "see #4"]]);
  });

  it("refuses a known finding without an id or a reason, and a repeated one", () => {
    expect(() => knownFrom("\nstall all of them")).to.throw("line 2: a line must begin with the id");
    expect(() => knownFrom("fork-0123abcd* a")).to.throw("only a stall can have a star");
    expect(() => knownFrom(`${ID}:`)).to.throw("has no reason");
    expect(() => knownFrom(`${ID} a\n${ID} b`)).to.throw("is there twice");
  });

  it("lacks a shard that has no report, or only one of another build", () => {
    saveShard(1);
    saveShard(3, { endedAt: 0, test: { ...CLEAN.test, seed: 6 } });
    expect(merge().outcome).to.equal("incomplete");
    expect(merge().shards?.missing).to.deep.equal([
      { shard: 2, why: "no report" },
      { shard: 3, why: "tested with another --seed" },
    ]);
  });

  it("lists a finding of two shards once, and what none of them has tried", () => {
    saveShard(1, { findings: [STALL], notTried: ["a", "b"] });
    saveShard(2, { findings: [STALL], notTried: ["b"] });
    expect(merge()).to.deep.include({ outcome: "failed", notTried: ["b"] });
    expect(merge().findings.map(({ id, runs }) => [id, runs])).to.deep.equal([[ID, 4]]);
  });

  for (const [why, report] of Object.entries({
    "not finished": { isInterrupted: true },
    "tested with another --budget": { test: { ...CLEAN.test, budgetMs: 10 } },
    "tested with other code": { isProgram: true, test: { ...CLEAN.test, code: "another build" } },
  }))
    it(`fails for the finding of a missing shard: ${why}`, () => {
      saveShard(1, { ...report, endedAt: 0, findings: [STALL] });
      for (const index of [2, 3]) saveShard(index);
      expect(merge()).to.deep.include({ outcome: "failed", shards: { of: 3, done: [2, 3], missing: [{ shard: 1, why }] } });
      expect(readdirSync(path.join(folder, "findings"))).to.deep.equal([STALL.file]);
    });

  it("saves and names what was found in another version of a module", () => {
    saveShard(1, { endedAt: 0, test: { ...CLEAN.test, code: "earlier" }, findings: [STALL] });
    saveShard(2);
    expect(merge().outcome).to.equal("incomplete");
    expect(merge().notes.join()).to.include(`other code have found ${ID}`);
    expect(readdirSync(path.join(folder, "findings"))).to.deep.equal([STALL.file]);
  });

  it("gets a finding that a shard has only replayed, even if another run has the name of its file", () => {
    saveFindings(folder, [{ ...CLEAN, findings: [STALL] }]);
    saveShard(1, { findings: [{ ...STALL, transcript: null, keptText: "another script" }] });
    expect(readFileSync(`${merge().findings[0]?.file}`, "utf8")).to.equal("another script");
    expect(readFileSync(path.join(folder, "findings", STALL.file), "utf8")).to.equal("script");
  });

  it("gets the unconfirmed runs of the shards", () => {
    saveShard(1, { unconfirmedRuns: [{ file: "unconfirmed-0123abcd.txt", suspicion: "fork", transcript: "script" }] });
    expect(merge().unconfirmedRuns.map(({ file }) => readFileSync(file, "utf8"))).to.deep.equal(["script"]);
  });

  it("names many missing shards in one line", () => {
    saveShard(1, { shard: { index: 2, of: 9_999 } });
    expect(merge().obstacles).to.deep.equal(["shards 1, 3 to 9999 are missing (no report); run them again"]);
  });

  it("gets the transcripts of a report, but only among the findings", () => {
    saveFindings(folder, [{ ...CLEAN, findings: [STALL, { ...STALL, id: "other", file: "../known.txt" }] }]);
    expect(readdirSync(folder, { recursive: true })).to.deep.equal(["findings", path.join("findings", STALL.file)]);
  });
});

describe("a broken inner rule in bft test", () => {
  const fork = { checker: "agreement", leads: ["finality", "invariant:mine"], needs: ["lies"] };
  const isHidden = (checker: string, ...needs: string[]) => explains(fork, { checker, leads: [], needs });

  it("has no entry beside its harm, unless it needs another fault or is the user's own", () => {
    expect([isHidden("finality"), isHidden("finality", "lies")]).to.deep.equal([true, true]);
    expect([isHidden("finality", "restarts"), isHidden("decisions"), isHidden("invariant:mine")]).not.to.include(true);
  });
});
