import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { inProject } from "../support/project.js";

describe("the loader of the replicas' program", () => {
  it("never runs the bytecode of an earlier text, even if that had the same length", () => {
    const dir = mkdtempSync(join(tmpdir(), "bft-loader-"));
    const load = (...args: readonly string[]) => execFileSync(process.execPath, [join(dir, "main.cjs"), ...args]).toString();
    try {
      copyFileSync(inProject("packages", "cli", "bundle", "replica-main.cjs"), join(dir, "main.cjs"));
      writeFileSync(join(dir, "replica.cjs"), 'process.stdout.write("old")');
      load("--precompile");
      expect(readdirSync(dir).filter((name) => name.endsWith(".bin"))).to.have.length(1);
      expect(load()).to.equal("old");
      writeFileSync(join(dir, "replica.cjs"), 'process.stdout.write("new")');
      expect(load()).to.equal("new");
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  });
});
