import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { linkProgram } from "../../support/linked-program.ts";
import { inManual, inProject } from "../../support/project.ts";
import { followTutorial } from "../../support/tutorial.ts";

describe("a validator that lies to its application", function () {
  this.timeout(900_000);
  let lab: Lab;

  before(function () {
    if (spawnSync("cometbft", ["version", "--home", "/dev/null"]).status !== 0) this.skip();
  });
  beforeEach(async () => {
    lab = await Lab.open();
    // On a busy host, the false proposal must not miss its round.
    lab.env["CMT_CONSENSUS_TIMEOUT_PROPOSE"] = "5s";
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("does what the tutorial shows, on the published CometBFT", () => {
    const page = readFileSync(inManual("nodes"), "utf8");
    const steps = page
      .slice(0, page.indexOf("## Start four validators"))
      .replace(/^bft check --invariant/gm, "bft check --within 45s --invariant")
      .replace("--budget 20s", "--work 1 --seed 1")
      .replace(/^bft test .* --invariant .*/m, "$& --work 1 --seed 1 --no-fail-if-short");
    copyFileSync(inProject("docs", "examples", "nodes", "ledger-app.mjs"), join(lab.dir, "app.mjs"));
    expect(followTutorial(steps, linkProgram(lab.dir, lab.env)).at(-1)).to.equal("bft down");
  });
});
