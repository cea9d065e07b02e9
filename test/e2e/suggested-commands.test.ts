import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { plainEnvironment } from "../support/environment.ts";
import { Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

const AWKWARD = `bft is, or bft "it's" $(echo oops) (1)`;

describe("the commands that bft suggests for awkward names and values", () => {
  let lab: Lab;
  const launcher = `./my "bft" $(echo oops)`;

  /** Runs a line as a user would paste it, and returns all output. */
  function pasted(line: string): Promise<string> {
    const options = { cwd: lab.dir, env: { ...plainEnvironment(), ...lab.env, BFT_DIR: lab.cluster } };
    return new Promise((resolve) => execFile("sh", ["-c", line], options, (_, stdout, stderr) => resolve(stdout + stderr)));
  }

  /** The rest of the first line with `words`. */
  async function suggestedAfter(words: string, ...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await lab.run(...args);
    const [, rest = ""] = (stdout + stderr).split(words);
    expect(rest, stdout + stderr).not.to.equal("");
    return rest.split("\n")[0] ?? "";
  }

  before(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
    lab.env["BFT_PROGRAM"] = launcher;
    const script = `#!/bin/sh\nexec "${process.execPath}" bft.js "$@"\n`;
    writeFileSync(join(lab.dir, launcher), script, { mode: 0o755 });
    symlinkSync(inProject("packages", "cli", "bin", "bft.js"), join(lab.dir, "bft.js"));
    await lab.up();
  });
  after(() => lab.close());

  it("store the value that the user meant, which is then shown unchanged", async () => {
    await pasted(await suggestedAfter("several words: ", "submit", "set", "x", AWKWARD));
    expect(await lab.ok("submit", "--quiet", "get x")).to.equal(`${AWKWARD}\n`);
    await pasted(await suggestedAfter("; try: ", "submit", `set y = ${AWKWARD}`));
    expect(await lab.ok("submit", "get y")).to.contain(AWKWARD);
  });

  it("check the history in a folder", async () => {
    mkdirSync(join(lab.dir, AWKWARD));
    const events = [":invoke", ":ok"].map((type) => `{:process 0, :type ${type}, :f :write, :value 1}\n`);
    writeFileSync(join(lab.dir, AWKWARD, "history.edn"), events.join(""));
    expect(await pasted(await suggestedAfter("history in it: ", "check", "--history", AWKWARD))).to.contain("holds");
  });

  it("show the world in which a student's program has failed", async () => {
    const file = `${AWKWARD}.cjs`;
    writeFileSync(join(lab.dir, file), await lab.ok("grade", "--starter", "javascript"));
    const again = await suggestedAfter("see it  ", "grade", file, "--stage", "1", "--test", "1");
    expect(await pasted(again)).to.contain("in world 1");
  });
});
