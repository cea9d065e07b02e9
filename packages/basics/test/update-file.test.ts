import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { unfinishedFor, updateFile } from "../src/files.ts";

describe("updateFile", () => {
  let folder: string;
  let file: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "bft-update-"));
    file = join(folder, "list");
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const add = (letter: string) => updateFile(file, (text) => (text ?? "") + letter);

  for (const interrupted of [1, 2])
    it(`keeps the change of a writer that overtakes another one after read ${interrupted}`, () => {
      let reads = 0;
      updateFile(file, (text) => {
        if (++reads === interrupted) add("b");
        return `${text ?? ""}a`;
      });
      expect([readFileSync(file, "utf8"), readdirSync(folder)]).to.deep.equal(["ba", ["list"]]);
    });

  it("removes what a killed writer has left, and nothing else", () => {
    const others = [`${file}.new-notes`, unfinishedFor(`${file}s`).path];
    for (const path of [unfinishedFor(file).path, ...others]) writeFileSync(path, "");
    add("a");
    expect(readdirSync(folder).map((name) => join(folder, name))).to.have.members([file, ...others]);
  });
});
