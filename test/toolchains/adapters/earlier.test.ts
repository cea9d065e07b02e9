import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.js";
import { inProject } from "../../support/project.js";
import { RELEASES } from "../../support/releases.js";

const SKELETONS = [
  { folder: "adapter", needs: "Go 1.26", tool: "go", version: / go1\.26\b/ },
  { folder: "rust-adapter", needs: "cargo", tool: "cargo", version: /^cargo / },
];

describe("the skeleton of an adapter that release 0.6.0 has written", function () {
  this.timeout(900_000);
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    execFileSync("tar", ["xzf", join(RELEASES, "3", "modules", "74cc-modules.tgz")], { cwd: lab.dir });
  });
  after(() => lab.close());

  for (const { folder, needs, tool, version } of SKELETONS)
    it(`still shows the fork of its stand-in; this needs ${needs}`, async function () {
      if (!version.test(String(spawnSync(tool, ["version"]).stdout))) this.skip();
      // Cargo could take these older files for today's crate of the same name, so they get a folder of their own.
      const env = { ...process.env, CARGO_TARGET_DIR: inProject("build", "cargo-0.6.0") };
      execFileSync(join(lab.dir, folder, "build.sh"), { env, stdio: "pipe" });
      const { code, stdout } = await lab.run(
        "sim",
        "run",
        "--protocol",
        `${folder}/replica`,
        "--jobs",
        "1",
        "--without",
        "liveness",
      );
      expect(code, stdout).to.equal(1);
      expect(stdout).to.include("a fork at height");
    });
});
