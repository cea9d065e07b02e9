import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { range } from "@bft/core";
import { expect } from "chai";
import { knownIn } from "../../src/folder/known.ts";
import { explains } from "../../src/pipeline/findings.ts";
import { gather, saveFindings } from "../../src/report/merge.ts";
import { saveReport } from "../../src/report/shard-files.ts";
import { fromStored, type StoredReport } from "../../src/report/stored.ts";
import { unjudgedIn, verdictOf } from "../../src/report/verdict.ts";
import { CLEAN, ID, STALL } from "./examples.ts";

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
  function saveShard(index: number, report: Partial<StoredReport> = {}): void {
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

  it("keeps a shard's run without a verdict, however many refuted ones there are, and doesn't pass", () => {
    const run = (number: number) => ({ file: `unconfirmed-${10_000_000 + number}.txt`, suspicion: "stall", transcript: "" });
    saveShard(1, { unconfirmedRuns: range(10).map(run) });
    saveShard(2, { unconfirmedRuns: [{ ...run(10), unjudged: "stall" }] });
    saveShard(3);
    expect(merge().outcome).to.equal("incomplete");
    expect(unjudgedIn(merge())).to.equal("1 suspected stall is unconfirmed");
    expect(verdictOf(gather([folder], expect.fail), new Map(), folder).obstacles).to.deep.equal([
      "1 suspected stall is unconfirmed",
    ]);
  });

  it("has no verdict if the replay of a saved stall is unconfirmed, and doesn't call that stall gone", () => {
    const replay = { file: `${ID}.txt`, outcome: "unconfirmed", reason: "The timeouts still grow.", wasStall: true } as const;
    saveShard(1, { replays: [{ file: replay.file, outcome: "stale", reason: "" }] });
    saveShard(2, { replays: [replay] });
    saveShard(3);
    const { outcome, absent } = verdictOf(gather([folder], expect.fail), new Map([[ID, "known"]]), folder);
    expect([outcome, absent[0]?.state]).to.deep.equal(["incomplete", "not-seen"]);
  });

  it("lists a finding of two shards once, and what none of them has tried", () => {
    saveShard(1, { findings: [STALL], notTried: ["a", "b"] });
    saveShard(2, { findings: [STALL], notTried: ["b"] });
    expect(merge()).to.deep.include({ outcome: "failed", notTried: ["b"] });
    expect(merge().findings.map(({ id, runs }) => [id, runs])).to.deep.equal([[ID, 4]]);
  });

  it("adds up the shards' lies about each field, also beside a report without such counts", () => {
    const row = (field: string, changed: number, received: number) => ({ kind: "vote", field, changed, received });
    saveShard(1, { fields: [row("view", 2, 0), row("id", 0, 0)] });
    saveShard(2, { fields: [row("view", 3, 1), row("lock", 1, 1)] });
    saveShard(3);
    expect(merge().shards?.missing).to.deep.equal([]);
    expect(merge().fields).to.deep.equal([row("view", 5, 1), row("id", 0, 0), row("lock", 1, 1)]);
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
    saveFindings(folder, [fromStored({ ...CLEAN, findings: [STALL] })]);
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
    saveFindings(folder, [fromStored({ ...CLEAN, findings: [STALL, { ...STALL, id: "other", file: "../known.txt" }] })]);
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
