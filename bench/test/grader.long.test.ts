import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ProgramError } from "@bft/sim/program";
import { expect } from "chai";
import { Programs } from "../../packages/grader/src/programs.ts";
import { runnerOf } from "../grader/runner.ts";
import { variantsOf } from "../grader/variants.ts";

const ECHO = `require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const kept = [];
  while (line === "loop") kept.push({ line });
  console.log(line);
});`;

describe("npm run bench -- mistakes", () => {
  it("gives the same change in two places of a line two names", () => {
    const names = variantsOf("x = a[i + 1] + b[i + 1];", false).map(({ name }) => name);
    expect(names).to.include.members(["1:8: + 1 -> nothing", "1:19: + 1 -> nothing"]);
  });

  it("ends a variant with an endless loop that allocates, as bft grade does", () => {
    const folder = mkdtempSync(path.join(tmpdir(), "bft-mistakes-"));
    const programs = new Programs({ spare: 0 });
    const runner = runnerOf(programs, path.join(folder, "echo.js"), ECHO);
    try {
      const same = { line: "1", answer: "1" };
      expect(runner.repeats([same, same])).to.equal(true);
      expect(runner.repeats([same, { line: "2", answer: "3" }])).to.equal(false);
      expect(() => runner.start().ask("loop")).to.throw(ProgramError, /MB of memory|within 2 s/);
    } finally {
      runner.end();
      programs.end();
      rmSync(folder, { recursive: true });
    }
  });
});
