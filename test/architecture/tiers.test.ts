import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { expect } from "chai";
import { parse } from "yaml";
import { inProject } from "../support/project.ts";

const { select } = await import(inProject("scripts/lib/selection.ts"));

/** Asks Mocha which files `npm test` runs with these arguments. */
function filesOf(...args: readonly string[]): string[] {
  const program = `const options = require("./node_modules/mocha/lib/cli/options.cjs").loadOptions(JSON.parse(process.argv[1]));
    const collect = require("./node_modules/mocha/lib/cli/collect-files.cjs");
    collect({ ignore: [], file: [], ...options, spec: options._ }).files.join("\\n")`;
  const words = ["--print", program, JSON.stringify(select(args).mochaArgs)];
  const printed = execFileSync(process.execPath, words, { cwd: inProject(), encoding: "utf8" });
  return printed
    .trim()
    .split("\n")
    .map((file) => relative(inProject(), file));
}

function testsIn(folder: string): string[] {
  return readdirSync(inProject(folder), { withFileTypes: true }).flatMap((entry) => {
    const name = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return /^(?:node_modules|dist|bundle)$/.test(entry.name) ? [] : testsIn(name);
    return /\.test\.tsx?$/.test(name) ? name : [];
  });
}

describe("the tiers of tests", () => {
  const all = ["packages", "test", "bench"].flatMap(testsIn);

  it("run each file once in CI, unless its folder or its name leaves it to the nightly tier", () => {
    const inCi = all.filter((file) => !/^test\/toolchains\/|\.nightly\.test\./.test(file));
    expect([...filesOf(), ...filesOf("--long")]).to.have.members(inCi);
  });

  it("run each file in the nightly tier, and once in the parts of its workflow", () => {
    const { part } = parse(readFileSync(inProject(".github/workflows/nightly.yml"), "utf8")).jobs.nightly.strategy.matrix;
    expect(part.flatMap((folders: string) => filesOf("--nightly", ...folders.split(" ")))).to.have.members(all);
  });

  it("keep the job's variables and the runner's Rust if a workflow runs them as root, also with sudo-rs", () => {
    for (const name of ["test", "nightly"]) {
      const { jobs } = parse(readFileSync(inProject(`.github/workflows/${name}.yml`), "utf8"));
      const asRoot = Object.values(jobs).flatMap(({ env = {}, steps }) =>
        steps.filter(({ run }) => run?.includes("sudo ")).map(({ run }) => ({ run, needed: ["CI", ...Object.keys(env)] })),
      );
      expect(asRoot, name).not.to.be.empty;
      for (const { run, needed } of asRoot) {
        expect(/--preserve-env=(\S+)/.exec(run)?.[1].split(",") ?? [], run).to.include.members(needed);
        expect(run).to.contain("RUSTUP_HOME=");
      }
    }
  });

  it("take a folder, and refuse one that doesn't exist", () => {
    const quick = testsIn("packages/sim").filter((file) => !/\.(?:long|nightly)\./.test(file));
    expect(filesOf("./packages/sim/")).to.have.members(quick);
    expect(() => select(["packages/nte"])).to.throw("packages/nte does not exist");
  });

  it("pass with a pattern that only one of several files matches, and fail if none does", () => {
    const exitCodeOf = (pattern: string) => {
      const { mochaArgs } = select(["packages/basics", "--jobs", "2", "--grep", pattern]);
      return spawnSync(process.execPath, ["node_modules/mocha/bin/mocha.js", ...mochaArgs], { cwd: inProject() }).status;
    };
    expect(["another realm", "no such title"].map(exitCodeOf)).to.deep.equal([0, 1]);
  });

  it("run a named file of any tier, and pass other options to Mocha", () => {
    expect(filesOf("test/e2e/upgrade.test.ts")).to.deep.equal(["test/e2e/upgrade.test.ts"]);
    expect(select(["--grep", "test"]).mochaArgs.slice(-2)).to.deep.equal(["--grep", "test"]);
  });
});
