import { expect } from "chai";
import { Phrases, phraseOf } from "../src/phrases.ts";
import { fileWrittenIn, withLikelyNames } from "../src/slow-disk.ts";

describe("the lines at which a node can be killed", () => {
  it("have no time, number, colour or field", () => {
    expect(phraseOf("I[2026-01-01|12:00:00.000] saved the block height=7 hash=AB12")).to.equal("saved the block");
    expect(phraseOf("\u001b[32mINF\u001b[0m 8e9e05c5 became leader at term 2")).to.equal("became leader at term");
    expect(phraseOf("12:00 height=7")).to.equal(null);
  });

  it("are those that a running node has repeated lately", () => {
    const phrases = new Phrases();
    for (const height of [1, 2, 3]) phrases.add("running", `new block ${height}`, 0);
    phrases.add("running", "lost a peer", 0);
    expect(phrases.expected("running", 1000)).to.eql(["new block"]);
    expect(phrases.expected("running", 60_000)).to.eql([]);
  });

  it("are those that only a wiped node prints, once some are known", () => {
    const phrases = new Phrases();
    phrases.add("starting", "opens its files", 0);
    expect(phrases.expected("joining after a wipe", 0)).to.eql(["opens its files"]);
    for (const line of ["opens its files", "fetches blocks"]) phrases.add("joining after a wipe", line, 0);
    expect(phrases.expected("joining after a wipe", 0)).to.eql(["fetches blocks"]);
  });
});

describe("the files of a slow disk", () => {
  it("include the next of a series, and temporary ones", () => {
    const names = withLikelyNames(["db/000099.log", "at-900", "at-1000", "state.json"]);
    expect(names).to.include.members(["db/000100.log", "db/000001.log", "at-900", "at-1001", "state.json.tmp"]);
  });

  it("are named without the node's folder", () => {
    expect(fileWrittenIn('7 write(5</a/replica-1/node/app/state>, ""..., 2')).to.equal("app/state");
    expect(fileWrittenIn("7 fsync(5</a/replica-1/node>) = 0")).to.equal(null);
    expect(fileWrittenIn("7 <... write resumed>) = 2")).to.equal(null);
  });
});
