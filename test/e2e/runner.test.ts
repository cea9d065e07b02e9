import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { Checkout } from "../support/checkout.ts";
import { plainEnvironment } from "../support/environment.ts";
import { finished } from "../support/lab.ts";
import { matrix, scaled } from "../support/profile.ts";
import { inProject } from "../support/project.ts";

// packages/testing/test/runner/threads.long.test.ts has the rest of this contract: paused stalls, and workers that fail.

const BFT = inProject("packages", "cli", "bin", "bft.js");

/** A search whose budget is used up can't start so many more replicas. */
const MODES = {
  "bft test": { template: "tendermint", starts: 2_000, words: ["test", "./mine.ts"] },
  "bft test of a classic": { template: "phase-king", starts: 20_000, words: ["test", "./mine.ts", "--f", "3"] },
  "bft test --mutants": {
    template: "tendermint",
    starts: 10_000,
    words: ["test", "./mine.ts", "--mutants", "--only", "check-7b3a"],
  },
  "bft sim explore": { template: "tendermint", starts: 2_000, words: ["sim", "explore", "--protocol", "./mine.ts"] },
};

/** What a process sees of a suspension: once the file "suspended" appears, its clocks are two hours ahead. */
const JUMPING_CLOCK = `const [now, uptime] = [performance.now.bind(performance), process.uptime];
setInterval(() => {
  if (!require("node:fs").existsSync("suspended")) return;
  performance.now = () => now() + 7_200_000;
  process.uptime = () => uptime() + 7_200;
}, 10).unref();`;

describe("each kind of search", () => {
  let dir: string;
  before(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-runner-"));
  });
  after(() => rmSync(dir, { recursive: true }));

  function checkoutOf(template: string): Checkout {
    const checkout = new Checkout(mkdtempSync(join(dir, "job-")));
    checkout.write("mine.ts", readFileSync(inProject("packages", "cli", "bundle", "protocols", `${template}.ts`), "utf8"));
    return checkout;
  }

  for (const [name, mode] of matrix(Object.entries(MODES), (_, index) => index === 0)) {
    it(`${name} goes on after a suspension that is longer than its budget, and gives its result at a signal`, async () => {
      const checkout = checkoutOf(mode.template);
      const counting = checkout.read("mine.ts").replace(/\bstart\(replica.*\{$/m, '$& appendFileSync("starts", ".");');
      checkout.write("mine.ts", `${counting}import { appendFileSync } from "node:fs";\n`);
      checkout.write("starts", "");
      checkout.write("clock.cjs", JUMPING_CLOCK);
      const args = ["-r", "./clock.cjs", BFT, ...mode.words, ..."--budget 5m --jobs 1 --seed 1 --json".split(" ")];
      const child = spawn(process.execPath, args, { cwd: checkout.dir, env: plainEnvironment() });
      const ended = finished(child);
      const starts = () => statSync(join(checkout.dir, "starts")).size;
      async function awaitStarts(more: number): Promise<void> {
        const wanted = starts() + more;
        while (starts() < wanted && child.exitCode === null) await setTimeout(20);
      }
      await awaitStarts(200);
      checkout.write("suspended", "");
      await awaitStarts(mode.starts);
      child.kill("SIGTERM");
      const { code, stdout } = await ended;
      expect(code, stdout).to.equal(130);
      expect(stdout).to.match(/"interrupted":true|"outcome":"interrupted"/);
    });

    if (mode.words[0] === "test")
      it(`${name} merges no shard with another budget`, async () => {
        const checkout = checkoutOf(mode.template);
        for (const shard of ["1", "2"])
          await checkout.run(0, ...mode.words, "--seed", "1", "--work", shard, "--shard", `${shard}/2`);
        const { obstacles } = await checkout.test(2, "merge", "./mine.ts", ...mode.words.filter((word) => word === "--mutants"));
        expect(obstacles).to.include("shard 1 is missing (tested with another --work); run it again");
      });
  }

  it("a budget of work gives the same findings and transcripts, even if the clock jumps at random", async () => {
    const results = [];
    for (const preamble of ["", "let ms = 0; performance.now = () => (ms += Math.random() ** 64 * 40);"]) {
      const checkout = checkoutOf("dbft");
      checkout.write("clock.cjs", preamble);
      const args = ["-r", "./clock.cjs", BFT, "test", "./mine.ts", "--work", scaled("2", "6"), "--seed", "5"];
      const { stdout } = await finished(spawn(process.execPath, [...args, "--json"], { cwd: checkout.dir }));
      const { processorMs: _, ...verdict } = JSON.parse(stdout);
      expect(verdict.outcome).to.equal("failed");
      results.push({ verdict, transcripts: verdict.findings.map(({ file }: { file: string }) => checkout.read(file)) });
    }
    expect(results[1]).to.deep.equal(results[0]);
  });
});
