import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { Ajv } from "ajv";
import { expect } from "chai";
import { finished } from "../support/lab.ts";
import { DIGEST_CHECK, mutantsLab, SOURCE, TENDERMINT } from "../support/mutants-lab.ts";
import { inProject } from "../support/project.ts";

const require = createRequire(import.meta.url);

describe("bft test --mutants", function () {
  this.timeout(900_000);
  const { lab, textOf, write, run, listOf, choosing, verdictOf } = mutantsLab();

  it("catches a copy that forks, and leaves the file and its findings alone", async () => {
    write("fork.ts", TENDERMINT);
    const verdict = await verdictOf(0, ...(await choosing("fork.ts", DIGEST_CHECK)), "--work", "180", "--min-caught", "100");
    expect(verdict).to.include({ outcome: "measured", caught: 1, of: 1 });
    expect(textOf("fork.ts")).to.equal(TENDERMINT);
    expect(readdirSync(join(lab().dir, "bft-test", "fork.ts"))).to.deep.equal(["mutants"]);
  });

  it("counts apart what loops, throws or fails without a fault, and merges shards into Stryker's report", async () => {
    write("mine.ts", SOURCE);
    const changes = [...[1, 2, 3, 4, 5].map((number) => `replica.id === -${number}`), '"proposal" is not sent'];
    const args = [...(await choosing("mine.ts", ...changes)), "--work", "1"];
    await run(0, ...args, "--shard", "1/2");
    expect((await verdictOf(2, "merge", "mine.ts")).missing).to.deep.equal([{ shard: 2, why: "no report" }]);
    await run(0, ...args, "--shard", "2/2");
    expect((await verdictOf(2, "merge", "mine.ts")).obstacles).to.deep.equal(["the search was too short to mean anything"]);
    const verdict = await verdictOf(0, "merge", "mine.ts", "--no-fail-if-short", "--junit", "report.xml");
    expect(verdict.mutants.map(({ state }) => state)).to.deep.equal([
      "hangs",
      "throws",
      "survived",
      "never-ran",
      "skipped",
      "faultless",
    ]);
    expect(verdict.mutants[0]?.reason).to.include(`mine.ts:${verdict.mutants[0]?.location.start.line}:`);
    expect(textOf("report.xml")).to.include('tests="7" failures="0" errors="0" skipped="6"');
    expect((await run(1, "merge", "mine.ts", "--no-fail-if-short", "--min-caught", "1")).stdout).to.include(
      "failed: caught 0 of 2 mutants, in a short search",
    );

    const schema = require("mutation-testing-report-schema/mutation-testing-report-schema.json");
    const ajv = new Ajv({ formats: { uri: true } });
    const report = JSON.parse(textOf("bft-test/mine.ts/mutants/selection.json"));
    expect(report.files["mine.ts"].mutants).to.have.length(6);
    expect(ajv.validate(schema, report), ajv.errorsText()).to.equal(true);

    write("mine.ts", TENDERMINT);
    expect((await run(2, "merge", "mine.ts")).stderr).to.include("has changed since");
  });

  it("loads CommonJS with a relative import, a byte order mark and CRLF, and names its own columns", async () => {
    const module = readFileSync(inProject("packages", "cli", "bundle", "protocols", "tendermint.js"), "utf8");
    const source = `/* é */ if (require("./one.cjs") > 1) String(1);\n${module.replace("export default", "module.exports =")}`;
    write("my src/one.cjs", "module.exports = 1;");
    write("my src/saved.cjs", `\ufeff${source.replaceAll("\n", "\r\n")}`);
    const mutants = await listOf("my src/saved.cjs");
    expect(mutants[0]?.location.start).to.deep.equal({ line: 1, column: 13 });
    for (const {
      original,
      location: { start },
    } of mutants)
      expect(source.split("\n")[start.line - 1]?.startsWith(original.split("\r")[0] ?? "", start.column - 1), original).to.equal(
        true,
      );
    expect((await run(0, "my src/saved.cjs", "--show", "1")).stdout).to.match(/^\/\* é \*\/ if \(true\) String/);
    const verdict = await verdictOf(
      0,
      "my src/saved.cjs",
      "--only",
      "1",
      "--work",
      "1",
      "--no-fail-if-short",
      "--seed",
      "1",
      "--jobs",
      "1",
    );
    expect(verdict.counts.survived).to.equal(1);
    expect(verdict.notChanged).to.deep.equal(["the imported file my src/one.cjs"]);
  });

  it("says how long it will take, and gives a partial result at Ctrl-C", async () => {
    write("long.ts", TENDERMINT);
    const child = lab().spawn("test", "long.ts", "--mutants", "--budget", "50m", "--jobs", "1");
    const ended = finished(child);
    await once(child.stderr as Readable, "data");
    child.kill("SIGINT");
    const { code, stdout, stderr } = await ended;
    expect(stderr).to.include("for about 50 min");
    expect(stdout).to.include("interrupted: caught").and.include("were not searched");
    expect(code).to.equal(130);
  });

  it("refuses a built-in name, a program and an unknown id in one sentence", async () => {
    for (const protocol of ["raft", "python3 replica.py"])
      expect((await run(2, protocol)).stderr).to.match(/^error: --mutants needs a one-file protocol .*\n$/);
    write("some.ts", TENDERMINT);
    expect((await run(2, "some.ts", "--only", "check-x")).stderr).to.match(/^error: "check-x" is not the id.*\n$/);
  });
});
