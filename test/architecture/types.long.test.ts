import { spawnSync } from "node:child_process";
import { expect } from "chai";
import { requireBuild } from "../support/built.ts";
import { inProject } from "../support/project.ts";

describe("the benchmarks, the planted bugs and the other harnesses", () => {
  it("pass the type checker", () => {
    requireBuild();
    const args = [inProject("node_modules", "typescript", "bin", "tsc"), "--project", "tsconfig.bench.json", "--checkers", "1"];
    const { status, stdout } = spawnSync(process.execPath, args, { cwd: inProject(), encoding: "utf8" });
    expect(status, stdout).to.equal(0);
  });
});
