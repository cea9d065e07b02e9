import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.js";
import { linkProgram } from "../../support/linked-program.js";
import { inManual, inProject } from "../../support/project.js";
import { followTutorial } from "../../support/tutorial.js";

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
    // A test tells at least one lie, whatever its budget. test/toolchains/nodes has the longer searches.
    const page = readFileSync(inManual("app-lies-tutorial"), "utf8")
      .replace(/^bft submit .*/gm, "$& --timeout 45s")
      .replace(/^bft check --invariant/gm, "bft check --within 45s --invariant")
      .replace(/^bft test .*/m, "$& --budget 1s --no-fail-if-short");
    copyFileSync(inProject("docs", "examples", "nodes", "ledger-app.mjs"), join(lab.dir, "app.mjs"));
    expect(followTutorial(page, linkProgram(lab.dir, lab.env)).at(-1)).to.match(/^bft test /);
  });
});
