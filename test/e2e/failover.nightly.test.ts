import { range } from "@bft/core";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

describe("a cluster whose first f primaries are down", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
  });
  after(() => lab.close());

  it("answers bft submit, which says why it waits, and passes bft check", async () => {
    await lab.up({ faults: 5 });
    await lab.submit("set x 1");
    for (const id of range(5)) await lab.kill(id);
    const submitting = lab.feed("set x 2\nget x\n", "submit", "-", "--quiet");
    const exact = await lab.run("submit", "set y 1", "--timeout", "2s");
    expect(exact.stderr).to.match(/^error: no 6 matching answers within 2 s /);
    const [{ code, stdout, stderr }, check] = await Promise.all([submitting, lab.run("check")]);
    expect([code, stdout], stderr).to.deep.equal([0, "ok\n2\n"]);
    expect(stderr).to.match(
      /^still waiting, for at most .* in all: replicas 0 to 4 down; the others advance past faulty primaries/,
    );
    expect(check.code, check.stdout).to.equal(0);
  });
});
