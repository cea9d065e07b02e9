import { readFileSync } from "node:fs";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

describe("the report in README.md", function () {
  this.timeout(300_000);
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  it("is what the command above it prints", async () => {
    const readme = readFileSync(inProject("README.md"), "utf8");
    const [, flags, report] = /mine\.ts (--work .*?) +#.*?^```\n(A fork .*?)\n```/ms.exec(readme);
    await lab.ok("new", "protocol", "mine.ts", "--like", "dbft");
    const { stdout } = await lab.run("test", "./mine.ts", ...flags.split(" "));
    for (const part of report.split("\n…\n")) expect(stdout).to.include(part);
    expect(stdout).not.to.include("shrink it");
  });
});
