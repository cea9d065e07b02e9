import { spawnSync } from "node:child_process";
import { expect } from "chai";
import { inProject } from "../../../test/support/project.ts";

const python = (...args: readonly string[]) => spawnSync("/usr/bin/python3", args, { encoding: "utf8" });

describe("fork-server.py, whose checks need flake8 and mypy", function () {
  this.timeout(300_000);

  const checks = { flake8: ["--max-line-length", "130"], mypy: ["--strict", "--cache-dir", "/dev/null"] };
  for (const [tool, options] of Object.entries(checks))
    it(`passes ${tool}`, function () {
      if (python("-c", `import ${tool}`).status !== 0) this.skip();
      const { status, stdout } = python("-m", tool, ...options, inProject("packages/grader/src/fork-server.py"));
      expect(status, stdout).to.equal(0);
    });
});
