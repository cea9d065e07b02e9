import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { defaultExportIn } from "../src/system.ts";

describe("a node's file", () => {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), "bft-node-file-")));
  after(() => rmSync(dir, { recursive: true }));

  it("knows its own place, and so does each file that it imports", () => {
    mkdirSync(join(dir, "lib"));
    writeFileSync(join(dir, "lib", "old.cjs"), "module.exports = __dirname;");
    writeFileSync(join(dir, "mine.mjs"), 'import old from "./lib/old.cjs";\nexport default [import.meta.dirname, old];');
    expect(defaultExportIn(join(dir, "mine.mjs"), "bad-node", "the file")).to.deep.equal([dir, join(dir, "lib")]);
  });
});
