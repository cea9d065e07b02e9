import { join } from "node:path";
import { expect } from "chai";
import { buildTickingEngine } from "../../../bench/stalls/subject.ts";
import { Lab } from "../../support/lab.ts";
import { SEED } from "../../support/profile.ts";
import { hasGo } from "./has-go.ts";

describe("an engine in Go with ticks and heartbeats", function () {
  this.timeout(3_600_000);
  let lab: Lab;

  before(async function () {
    lab = await Lab.open();
    if (!hasGo()) this.skip();
  });
  after(() => lab.close());

  async function test(variant) {
    buildTickingEngine(join(lab.dir, variant), variant);
    return JSON.parse((await lab.run("test", `${variant}/replica`, "--work=120", `--seed=${SEED}`, "--jobs=1", "--json")).stdout);
  }

  it("passes without its planted stall; with it, the search finds it, and still plays half as many views", async () => {
    const correct = await test("correct");
    expect(correct.outcome).to.equal("passed");
    const stalling = await test("stalling");
    expect(new Set(stalling.findings.map(({ harm }) => harm))).to.eql(new Set(["stall"]));
    expect(stalling.tried.views).to.be.above(correct.tried.views / 2);
  });
});
