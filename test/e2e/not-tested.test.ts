import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";

const ENGINE = new URL("../../packages/sim/test/program/small-engine.ts", import.meta.url);
const RUN = ["sim", "run", "--seeds", "1", "--f", "1", "--set", "mode=views", "--set", "trouble=10", "--set", "requests=1"];
const EXPLORE = ["sim", "explore", "--work", "1", "--seed", "1"];

describe("a search that finds nothing in an adapter", function () {
  this.timeout(300_000);
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
    // A process reads the declaration of a program only once.
    lab.reusesProcesses = false;
  });
  afterEach(() => lab.close());

  function search(notTested: unknown, ...words: readonly string[]) {
    const adapter = `import { createInterface } from "node:readline";
      import { SmallEngine } from "${ENGINE}";
      let engine;
      for await (const line of createInterface({ input: process.stdin })) {
        if (JSON.parse(line).type === "init") engine = new SmallEngine({ declares: ${JSON.stringify({ resets: true, notTested })} });
        console.log(engine.ask(line));
      }`;
    writeFileSync(join(lab.dir, "engine.mjs"), adapter);
    return lab.run(...words, "--protocol", "node engine.mjs", "--jobs", "1");
  }

  for (const words of matrix([RUN, EXPLORE], (_, index) => index === 0))
    it(`prints the declared list in sim ${words[1]}, without control characters, and has it in JSON`, async () => {
      const list = ["the mempool", "torn writes\u001b[2J"];
      const { stdout } = await search(list, ...words);
      expect(stdout)
        .to.include("not tested, as the adapter declares:\n  - the mempool\n  - torn writes")
        .and.not.include("\u001b");
      expect(JSON.parse((await search(list, ...words, "--json")).stdout).notTested).to.eql(list);
    });

  it("says so if the adapter declares no list", async () => {
    const { stdout } = await search(undefined, ...RUN);
    expect(stdout, stdout).to.match(/^not tested: whatever this program leaves out of a real node/m);
    expect(JSON.parse((await search(undefined, ...RUN, "--json")).stdout).notTested).to.equal(null);
  });

  it("refuses a list that is too long, or has anything but short texts", async () => {
    for (const wrong of ["the mempool", [1], [" "], ["x".repeat(301)], Array(51).fill("x")])
      expect((await search(wrong, ...RUN)).stderr).to.include('"notTested" must list up to 50 texts');
  });
});
