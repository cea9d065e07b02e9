import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import type { Mutant } from "@bft/testing/mutants/mutant";
import type { MutationVerdict } from "@bft/testing/mutants/verdict";
import { Ajv } from "ajv";
import { expect } from "chai";
import { finished, Lab } from "../support/lab.js";
import { inProject } from "../support/project.js";

const require = createRequire(import.meta.url);
const TENDERMINT = readFileSync(inProject("packages", "core", "src", "protocols", "one-file", "tendermint.ts"), "utf8");
const DIGEST_CHECK = "message.commit.digest === batch.digest";
/** Each copy of one of these lines has another fate. */
const ADDED = `
  if (replica.id === -1) for (;;);
  if (replica.id === -2) JSON.parse("{");
  if (replica.id === -3) String(replica.id === -4 ? 1 : null);
  if (replica.id === -5) String(5); // bft-mutants skip: it does nothing
`;
const SOURCE = TENDERMINT.replace("advance() {", `$&${ADDED}`);

describe("bft test --mutants @long", function () {
  this.timeout(900_000);
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  const textOf = (file: string) => readFileSync(join(lab.dir, file), "utf8");

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(lab.dir, file)), { recursive: true });
    writeFileSync(join(lab.dir, file), text);
  }

  async function run(code: number, ...args: readonly string[]) {
    const result = await finished(lab.spawn("test", ...args, "--mutants"));
    expect(result.code, result.stdout + result.stderr).to.equal(code);
    return result;
  }

  async function listOf(file: string): Promise<readonly Mutant[]> {
    const { stdout } = await run(0, file, "--list", "--json");
    return JSON.parse(`[${stdout.trim().replaceAll("\n", ",")}]`);
  }

  /** The arguments for a search of the copies whose changes begin like this. */
  async function choosing(file: string, ...changes: readonly string[]): Promise<readonly string[]> {
    const all = await listOf(file);
    const ids = changes.map((wanted) => all.find(({ change }) => change.startsWith(wanted))?.id);
    return [file, "--only", ids.join(), "--jobs", "1", "--seed", "1", "--f", "1"];
  }

  const verdictOf = async (code: number, ...args: readonly string[]): Promise<MutationVerdict> =>
    JSON.parse((await run(code, ...args, "--json")).stdout);

  it("catches a copy that forks, and leaves the file and its findings alone", async () => {
    write("fork.ts", TENDERMINT);
    const verdict = await verdictOf(0, ...(await choosing("fork.ts", DIGEST_CHECK)), "--budget", "3m", "--min-caught", "100");
    expect(verdict).to.include({ outcome: "measured", caught: 1, of: 1 });
    expect(textOf("fork.ts")).to.equal(TENDERMINT);
    expect(readdirSync(join(lab.dir, "bft-test", "fork.ts"))).to.deep.equal(["mutants"]);
  });

  it("counts apart what loops, throws or fails without a fault, and merges shards into Stryker's report", async () => {
    write("mine.ts", SOURCE);
    const changes = [...[1, 2, 3, 4, 5].map((number) => `replica.id === -${number}`), '"proposal" is not sent'];
    const args = [...(await choosing("mine.ts", ...changes)), "--budget", "1s"];
    await run(0, ...args, "--shard", "1/2");
    expect((await verdictOf(2, "merge", "mine.ts")).missing).to.deep.equal([{ shard: 2, why: "no report" }]);
    await run(0, ...args, "--shard", "2/2");
    const verdict = await verdictOf(0, "merge", "mine.ts", "--junit", "report.xml");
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
    expect((await run(1, "merge", "mine.ts", "--min-caught", "1")).stdout).to.include(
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

  it("searches other runs of the unchanged file in each shard, because the merge adds them up", async () => {
    write("shards.ts", SOURCE);
    const args = [...(await choosing("shards.ts", "replica.id === -3", "replica.id === -4")), "--work", "1"];
    async function baselineOf(shard: string) {
      const { views, workMs } = (await verdictOf(0, ...args, "--shard", shard)).baseline.searched;
      return { views, workMs };
    }
    expect(await baselineOf("1/2")).not.to.deep.equal(await baselineOf("2/2"));
  });

  it("lists first the survivor whose replicas act differently, and not the one with a needless check", async () => {
    write("order.ts", SOURCE);
    const args = [...(await choosing("order.ts", "replica.id === -3", 'hasQuorum("prevote")')), "--work", "15"];
    const { stdout } = await run(0, ...args);
    expect(stdout).to.match(
      /^\S+ +hasQuorum\("prevote"\) → true\n.*; a replica acted differently\n.*=== -3.*\n.* survived .*; no difference seen\n/,
    );
  });

  it("catches two copies in one process, and doesn't hold the livelock of one against the original", async () => {
    write("twice.ts", TENDERMINT);
    const chosen = await choosing(
      "twice.ts",
      "the certificate commit",
      "faults → faults - 1 in power(replica.heard({ height, round: other",
    );
    expect(await verdictOf(0, ...chosen, "--work", "60")).to.include({ caught: 2, of: 2 });
  });

  it("stops at a finding of the unchanged file, which catches no copy once it is known", async () => {
    write("flawed.ts", SOURCE.replace(` && ${DIGEST_CHECK}`, ""));
    const args = await choosing("flawed.ts", "replica.id === -3");
    const { caught, baseline } = await verdictOf(1, ...args, "--work", "600");
    expect(baseline.findings).to.not.have.length(0);
    expect(caught).to.equal(0);

    const known: string[] = [];
    function markAsKnown(findings: typeof baseline.findings): void {
      for (const { id, file } of findings) write(`bft-test/flawed.ts/findings/${id}.txt`, textOf(file));
      known.push(...findings.map(({ id }) => `${id} planted\n`));
      write("bft-test/flawed.ts/known.txt", known.join(""));
    }
    markAsKnown(baseline.findings);
    // The bug has forks with other ids too. This much work reaches one of them; a budget in time could reach more.
    markAsKnown((await verdictOf(1, ...args, "--work", "1")).baseline.findings);
    const [copy] = (await verdictOf(0, ...args, "--work", "1")).mutants;
    expect(copy?.state).to.equal("survived");
    expect(copy?.searched.excused).to.be.above(0);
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
    const verdict = await verdictOf(0, "my src/saved.cjs", "--only", "1", "--budget", "1s", "--jobs", "1");
    expect(verdict.counts.survived).to.equal(1);
    expect(verdict.notChanged).to.deep.equal(["the imported file my src/one.cjs"]);
  });

  it("says how long it will take, and gives a partial result at Ctrl-C", async () => {
    write("long.ts", TENDERMINT);
    const child = lab.spawn("test", "long.ts", "--mutants", "--budget", "50m", "--jobs", "1");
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
