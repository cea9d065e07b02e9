import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CLASSIC_NAMES } from "@bft/core/classics";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { inProject } from "../support/project.ts";

describe("a protocol from bft new", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  // The folder also has the kept run of each published flaw.
  const files = readdirSync(inProject("packages", "cli", "bundle", "protocols")).filter((file) => !file.endsWith(".txt"));
  const isClassic = (file: string) => CLASSIC_NAMES.some((name) => file.startsWith(`${name}.`));

  // A classic comes without a test of its own. The tests of the search try it with liars.
  for (const file of matrix(files.filter(isClassic), (file) => ["phase-king.js", "dolev-strong.ts"].includes(file)))
    it(`passes bft test without liars, and loads without a warning (${file})`, async () => {
      await lab.ok("new", "protocol", file, "--like", file.slice(0, -".ts".length));
      expect(await lab.ok("test", `./${file}`, "--liars", "0", "--budget", "10m")).to.contain("exhaustive for");
      expect(await lab.run("byzantine", "--list", "--protocol", `./${file}`)).to.include({ code: 0, stderr: "" });
    });

  for (const file of matrix(
    files.filter((each) => !isClassic(each)),
    (_, index) => index % 5 === 0,
  ))
    it(`passes its own test, and loads without a warning (${file})`, async () => {
      const [like = "", ending] = file.split(".");
      await lab.ok("new", "protocol", file, ...(like === "paxos" ? [] : ["--like", like]));
      const test = join(lab.dir, `${like}.test.${ending}`);
      const { code, stdout } = await lab.node(test);
      expect(code, stdout).to.equal(0);
      expect(stdout).to.contain("pass 1");
      expect(await lab.run("byzantine", "--list", "--protocol", `./${file}`)).to.include({ code: 0, stderr: "" });
    });

  it("gets one warning for a misspelt variable, in a search and in a cluster", async () => {
    // A process prints each warning only once.
    lab.reusesProcesses = false;
    await lab.ok("new", "protocol", "base");
    writeFileSync(join(lab.dir, "mine.mjs"), 'export { default } from "./base.js";\nlockd = 1;');
    const mistake = "mine.mjs:2:1: lockd is not declared; Node.js would throw an error here";
    const simulated = await lab.run("sim", "run", "--seeds", "2", "--jobs", "2", "--protocol", "./mine.mjs");
    expect(simulated.code).to.equal(2);
    expect(simulated.stderr).to.include(`error: ${mistake}`);
    const { code, stderr } = await lab.run("up", "--detach", "--protocol", "./mine.mjs");
    expect(code, stderr).to.equal(0);
    expect(stderr.match(/^warning.*/gm)).to.deep.equal([`warning: ${mistake}`]);
  });
});
