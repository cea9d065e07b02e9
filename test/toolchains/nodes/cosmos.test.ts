import { execFile } from "node:child_process";
import { copyFileSync, cpSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";
import { MAY_INSTALL } from "./install.ts";

const SOURCES = inProject("test", "toolchains", "nodes", "chain");

/** Without optimizations, a build takes about two minutes. */
const GO_FLAGS = ["-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w"];

/** The SDK replaces these modules, so a chain must do that too. */
const REPLACEMENTS = [
  "github.com/99designs/keyring => github.com/cosmos/keyring v1.2.0",
  "github.com/syndtr/goleveldb => github.com/syndtr/goleveldb v1.0.1-0.20210819022825-2ae1ddf74ef7",
];

/** Builds the chain, and the `cometbft` of the version that it embeds. Returns the folder with both. */
async function buildChain(sdk: string): Promise<string> {
  const cwd = inProject("build", "tools", `cosmos-sdk-${sdk}`);
  cpSync(SOURCES, cwd, { recursive: true });
  const lines = ["module chain", "go 1.27", `require github.com/cosmos/cosmos-sdk ${sdk}`];
  writeFileSync(join(cwd, "go.mod"), [...lines, ...REPLACEMENTS.map((each) => `replace ${each}`)].join("\n"));
  const words = ["build", "-mod=mod", ...GO_FLAGS, "-o", "bin/", ".", "github.com/cometbft/cometbft/cmd/cometbft"];
  await promisify(execFile)("go", words, { cwd, env: { ...process.env, CGO_ENABLED: "0" } });
  return join(cwd, "bin");
}

describe("lies to a chain of the Cosmos SDK", function () {
  this.timeout(3_600_000);
  let lab: Lab;

  async function testOn(sdk: string, ...flags: string[]) {
    lab.env["PATH"] = `${await buildChain(sdk)}${delimiter}${process.env["PATH"]}`;
    await lab.ok("new", "node", "cometbft.ts");
    copyFileSync(inProject("docs", "examples", "nodes", "cosmos.mjs"), join(lab.dir, "cosmos.mjs"));
    const invariant = `"${process.execPath}" "${join(SOURCES, "invariant.mjs")}"`;
    const chain = ["--node", "./cosmos.mjs", "--app", "chain", "--clients", "2", "--invariant", invariant];
    return lab.run("test", ...chain, "--faults", "app-lie", "--budget", "3m", "--no-fail-if-short", ...flags);
  }

  before(function () {
    if (!MAY_INSTALL) this.skip();
  });
  beforeEach(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
  });
  afterEach(() => lab.close());

  it("finds that the SDK 0.50.4 takes the voting power from the injected votes (cosmos-sdk#19550)", async () => {
    const { code, stdout } = await testOn("v0.50.4", "--behaviour", "commit-minority");
    expect(code, stdout).to.equal(1);
    expect(stdout).to.contain("has the votes of power");
  });

  it("passes the SDK 0.50.5, which has the fix", async () => {
    const { code, stdout } = await testOn("v0.50.5", "--behaviour", "commit-minority");
    expect(code, stdout).to.equal(0);
    expect(stdout).to.match(/refused: \d+ commit-minority/);
  });

  it("passes the SDK 0.53.9 with all lies", async () => {
    const { code, stdout } = await testOn("v0.53.9");
    expect(code, stdout).to.equal(0);
    expect(stdout).to.match(/lies +refused: /);
  });
});
