import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { matrix } from "../../support/profile.ts";

/** The replicas for which `who` is true output their input in this phase. */
const late = (problem: string, phase: number, who = "true") => `export default {
  problem: "${problem}", values: [0, 1], replicas: () => 3, rounds: () => 1, waitsFor: () => 2, messages: { ping: {} },
  start(replica) {
    const my = replica.remember({ phase: 0 });
    return {
      send() { replica.tell({ kind: "ping" }); },
      receive() { if (++my.phase === ${phase} && ${who}) replica.output(replica.input); },
    };
  },
};`;
const silent = (problem: string) => late(problem, 9).replace("waitsFor: () => 2,", "");

/** A file, its flags, the exit code, what holds, and what no run puts to the test. */
const CASES: Readonly<Record<string, readonly [string, string, number, string, string]>> = {
  "outputs after the last phase": [late("agreement", 4), "", 2, "", "agreement and validity"],
  "the output of a single replica": [late("agreement", 1, "replica.id === 0"), "", 2, "validity", "agreement"],
  "a broadcast that goes on": [late("reliable broadcast", 4), "", 2, "", "agreement, validity and totality"],
  "an agreement without outputs": [silent("agreement"), "", 1, "", "agreement and validity"],
  "a broadcast without outputs": [silent("reliable broadcast"), "--without=validity", 2, "", "agreement and totality"],
  "a promise that is left out": [late("agreement", 1, "replica.id === 0"), "--without=agreement", 0, "validity", ""],
};

describe("the law that a promise of a classic holds only if a run has put it to the test", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  for (const [title, [text, flag, code, holds, untested]] of matrix(Object.entries(CASES), (_, index) => index % 2 === 0)) {
    it(`holds for ${title}`, async () => {
      writeFileSync(join(lab.dir, "mine.js"), text);
      const flags = ["./mine.js", "--budget=9m", ...(flag === "" ? [] : [flag])];
      const test = await lab.run("test", ...flags, "--json", "--junit", "report.xml");
      expect([test.code, JSON.parse(test.stdout).classic.holds.join()]).to.eql([code, holds]);
      // JUnit has the text of the summary.
      const junit = readFileSync(join(lab.dir, "report.xml"), "utf8");
      expect([/^ +holds +(.*)/m.exec(junit)?.[1] ?? "", junit.includes("<error")]).to.eql([holds, code === 2]);
      expect(/no run has put (.*?) to the test/.exec(junit)?.[1] ?? "").to.equal(untested);
      const explore = await lab.run("sim", "explore", "--protocol", ...flags);
      expect([explore.code, /^holds: (.*)/m.exec(explore.stdout)?.[1]]).to.eql([code, code === 0 ? holds : undefined]);
    });
  }
});
