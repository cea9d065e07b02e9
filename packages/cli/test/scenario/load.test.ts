import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { CliError } from "@bft/basics/cli-error";
import { expect } from "chai";
import { loadScenario, reported, shippedScenarios } from "../../src/scenario/load.ts";

async function refusal(work: Promise<unknown>): Promise<CliError> {
  const error = await work.catch((reason: unknown) => reason);
  if (!(error instanceof CliError)) throw new Error(`expected a CliError, got ${String(error)}`);
  return error;
}

describe("the scenario loader", () => {
  let folder: string;

  before(async () => {
    folder = await mkdtemp(path.join(tmpdir(), "bft-scenario-test-"));
  });
  after(() => rm(folder, { recursive: true, force: true }));

  it("finds every built-in scenario by its file name", async () => {
    const all = await shippedScenarios();
    expect(all.map(({ name }) => name)).to.include.members(["fail-stop-bound", "equivocating-primary", "four-steps"]);
    for (const { name } of all) expect((await loadScenario(name)).name).to.equal(name);
  });

  it("refuses a value that YAML cuts at a #, but not a comment with a space, or a value in quotes", async () => {
    const file = path.join(folder, "colour.yaml");
    const steps = [
      "submit: set colour #ff0000",
      "submit: get colour\n    gives: #00ff00",
      'submit: "set a #b" #c',
      "kill: 1 # one",
    ];
    await writeFile(file, `name: colour\nabout: x\nsteps:\n${steps.map((step) => `  - ${step}\n`).join("")}`);
    const said: string[] = [];
    const loading = loadScenario(file, (problem) => said.push(path.basename(problem).split(";")[0] ?? ""));
    expect(await loading.catch(() => "refused")).to.equal("refused");
    expect(said).to.deep.equal(["colour.yaml:4:24: #ff0000 begins a comment", "colour.yaml:6:12: #00ff00 begins a comment"]);
  });

  it("accepts a path to a file", async () => {
    const file = path.join(folder, "mine.yaml");
    await writeFile(file, "name: mine\nabout: x\nsteps: [heal]\n");
    expect((await loadScenario(file)).name).to.equal("mine");
  });

  it("suggests a similar name for an unknown scenario", async () => {
    const error = await refusal(loadScenario("four-step"));
    expect(error).to.include({ code: "no-scenario", exitCode: 2 });
    expect(error.message).to.match(
      /^there is no scenario "four-step"; did you mean four-steps; to see all scenarios: bft scenario list/,
    );
    expect((await refusal(loadScenario("zzzzzzzz"))).message).to.match(/^there is no scenario "zzzzzzzz"; to see all scenarios/);
  });

  it("fails if the file is missing or too large", async () => {
    expect((await refusal(loadScenario("./gone.yaml"))).message).to.match(
      /^\.\/gone\.yaml cannot be read: there is no such file/,
    );
    const file = path.join(folder, "large.yaml");
    await writeFile(file, "#".repeat((1 << 20) + 1));
    expect((await refusal(loadScenario(file))).message).to.match(
      /large\.yaml is not a valid scenario: it is too large \(the limit is 1048576 bytes\); docs\/reference\/scenarios\.md describes the format$/,
    );
  });

  it("lists the first ten problems in an invalid file", async () => {
    const file = path.join(folder, "bad.yaml");
    await writeFile(file, `name: bad\nabout: x\nsteps:\n${"  - kil: 2\n".repeat(12)}`);
    const problems: string[] = [];
    const error = await refusal(loadScenario(file, (problem) => problems.push(problem)));
    expect(error).to.include({ code: "bad-scenario", exitCode: 2 });
    expect(error.message).to.match(
      /bad\.yaml is not a valid scenario: 12 problems; docs\/reference\/scenarios\.md describes the format$/,
    );
    expect(problems).to.have.length(11);
    expect(problems[0]).to.match(/bad\.yaml:4:5: "kil" is not a step; expected one of: submit, .*; did you mean kill\?$/);
    expect(problems.at(-1)).to.equal("and 2 more problems");
  });

  it("escapes control characters in error messages", () => {
    const texts: string[] = [];
    reported("a.yaml", [{ line: 1, column: 2, message: 'expected x, got "\u001b[2J"' }], (text) => texts.push(text));
    expect(texts).to.deep.equal(['a.yaml:1:2: expected x, got "\\u001b[2J"']);
  });
});
