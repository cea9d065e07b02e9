import { spawnSync } from "node:child_process";
import { expect } from "chai";
import { inProject } from "../support/project.js";

describe("the benchmarks, the planted bugs and the other harnesses", () => {
  it("pass the type checker", () => {
    for (const project of ["tsconfig.rules.json", "tsconfig.bench.json"]) {
      const args = [inProject("node_modules", "typescript", "bin", "tsc"), "--project", project, "--checkers", "1"];
      const { status, stdout } = spawnSync(process.execPath, args, { cwd: inProject(), encoding: "utf8" });
      expect(status, stdout).to.equal(0);
    }
  });
});
