import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

describe("the build of an adapter in Go", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
    mkdirSync(join(lab.dir, "other"));
  });
  after(() => lab.close());

  for (const version of ["go1.26.8", "go1.28rc1"])
    it(`refuses ${version} in one sentence`, () => {
      writeFileSync(join(lab.dir, "other/go"), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
      const env = { PATH: `${join(lab.dir, "other")}:${process.env["PATH"]}` };
      expect(spawnSync(inProject("adapters/go/build.sh"), { env, encoding: "utf8" })).to.include({
        status: 1,
        stderr: `This adapter needs Go 1.27, not ${version}; install it, or run GOTOOLCHAIN=go1.27.1 ./build.sh.\n`,
      });
    });
});
