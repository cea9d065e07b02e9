import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect } from "chai";
import { ResultsFolder } from "../../src/sim/results.ts";

describe("the results folder", () => {
  let out: string;
  beforeEach(() => {
    out = mkdtempSync(path.join(tmpdir(), "bft-results-"));
  });
  afterEach(() => rmSync(out, { recursive: true }));

  it("is new for each run, and `latest` links to the newest one", () => {
    const now = new Date(2026, 0, 31, 14, 5, 9);
    for (let i = 0; i < 3; i++) {
      const folder = new ResultsFolder(out, now);
      expect(folder.write("summary.json", String(i))).to.equal(path.join(folder.path, "summary.json"));
      expect(readFileSync(path.join(out, "latest", "summary.json"), "utf8")).to.equal(String(i));
    }
    const names = ["2026-01-31T14-05-09", "2026-01-31T14-05-09-2", "2026-01-31T14-05-09-3", "latest"];
    expect(readdirSync(out).sort()).to.deep.equal(names);
    // The link is relative, so it still works after the folder is moved.
    expect(readlinkSync(path.join(out, "latest"))).to.equal("2026-01-31T14-05-09-3");
  });

  it("leaves a user's file named `latest` alone, and then names its files by their real folder", () => {
    writeFileSync(path.join(out, "latest"), "mine");
    const folder = new ResultsFolder(out);
    expect(folder.nameOf("a.txt")).to.equal(path.join(folder.path, "a.txt"));
    expect(readFileSync(path.join(out, "latest"), "utf8")).to.equal("mine");
  });

  it("cannot be created if part of its path is a file", () => {
    const file = path.join(out, "file");
    writeFileSync(file, "");
    expect(() => new ResultsFolder(path.join(file, "inside"), new Date())).to.throw(
      /cannot be written: .*; choose another place with --out/,
    );
  });
});
