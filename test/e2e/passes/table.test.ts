import { REQUIREMENTS } from "@bft/basics/pass/requirements";
import { expect } from "chai";
import { Lab } from "../../support/lab.js";
import { SABOTAGES } from "./cases.js";

describe("each row of the table of what a pass needs", function () {
  this.timeout(300_000);
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
    lab.env["TMPDIR"] = lab.dir;
  });
  afterEach(() => lab.close());

  it("has a case that breaks it", () => {
    const rows = Object.entries(SABOTAGES).filter(([, cases]) => Object.keys(cases).length > 0);
    expect(rows.map(([requirement]) => requirement)).to.have.members(Object.keys(REQUIREMENTS));
  });

  for (const [requirement, cases] of Object.entries(SABOTAGES))
    for (const [title, sabotage] of Object.entries(cases))
      it(`misses "${requirement}" if ${title}`, async () => {
        const { code, stdout, stderr } = await lab.run(...(await sabotage(lab)), "--json");
        const verdict = JSON.parse(
          stdout
            .trimEnd()
            .split(/\n(?=\{)/)
            .at(-1) ?? "",
        );
        const { unmet = [] } = verdict.outcomes?.[0] ?? verdict;
        const missed = unmet.map((each: { requirement: string }) => each.requirement);
        expect(missed, stdout.slice(-3_000) + stderr).to.include(requirement);
        expect(code).to.equal(2);
      });
});
