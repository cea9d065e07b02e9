import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect } from "chai";
import { inProject } from "../../support/project.ts";
import { MAY_INSTALL } from "../nodes/install.ts";

describe("the benchmark of engines", function () {
  this.timeout(3_600_000);

  before(function () {
    // The benchmark downloads two versions of the engine.
    if (!MAY_INSTALL) this.skip();
  });

  it("finds a public bug of go-ibft, and says that its transcript is stale in the fixed version", async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [inProject("bench/engines/main.mjs"), "go-ibft-63"]);
    expect(stdout).to.match(/v0\.4\.0: found in \d+ s \| \S+: the bug's transcript no longer applies/);
  });
});
