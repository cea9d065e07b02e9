import { execFile, execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { expect } from "chai";
import { inProject } from "../support/project.ts";

describe("a new clone", () => {
  let clone: string;
  beforeEach(() => {
    clone = realpathSync(mkdtempSync(path.join(tmpdir(), "bft-clone-")));
    for (const part of ["scripts", "package.json", "packages/cli/bin"])
      cpSync(inProject(part), path.join(clone, part), { recursive: true });
  });
  afterEach(() => rmSync(clone, { recursive: true }));

  const imported = (file: string) => `await import(${JSON.stringify(pathToFileURL(path.join(clone, file)).href)})`;
  const evaluating = (code: string) => ["--input-type=module", "--eval", code];
  const node = (args: readonly string[], env = process.env) =>
    spawnSync(process.execPath, args, { cwd: clone, env, encoding: "utf8" });
  const write = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(clone, file)), { recursive: true });
    writeFileSync(path.join(clone, file), text, { mode: 0o755 });
  };

  it("can load the scripts before anything is installed", () => {
    // `check.ts` imports everything that installs, builds and bundles the program.
    execFileSync(process.execPath, evaluating(imported("scripts/check.ts")), { cwd: clone });
  });

  it("names the version of Node.js that it needs", () => {
    const { engines, scripts } = JSON.parse(readFileSync(inProject("package.json"), "utf8"));
    write("old.cjs", 'Object.defineProperty(process.versions, "node", { value: "25.9.0" });');
    const ofNpm = [scripts.test, scripts.prepare].map((line: string) => line.replace(/^(?:exec )?node /, "").split(" "));
    for (const program of [["packages/cli/bin/bft.js"], ...ofNpm])
      expect(node(["--require", "./old.cjs", ...program])).to.include({
        status: 1,
        stderr: `error: bft needs Node.js ${engines.node.slice(2)} or newer, but this is 25.9.0; see https://nodejs.org\n`,
      });
  });

  it("builds itself at its first start, if npm has installed it without doing so", () => {
    write(
      "scripts/build.ts",
      'import { cpSync } from "node:fs"; console.log("built"); cpSync("made", "packages/cli", { recursive: true });',
    );
    write("made/oclif.manifest.json", "");
    write("made/bundle/start.cjs", 'console.log("runs");');
    expect(node(["packages/cli/bin/bft.js"])).to.include({ status: 0, stdout: "runs\n", stderr: "built\n" });
    for (const part of ["scripts", "packages/cli/oclif.manifest.json"]) rmSync(path.join(clone, part), { recursive: true });
    expect(node(["packages/cli/bin/bft.js"]).stderr).to.match(/^error: this copy of bft was not built; .*npm run build.*\n$/);
  });

  it("is built by one command at a time, even after one was killed", async () => {
    const locked = (work: string) =>
      evaluating(
        `const fs = await import("node:fs"); await (${imported("scripts/lib/lock.ts")}).exclusively("lock", async () => { ${work} });`,
      );
    expect(node(locked('process.kill(process.pid, "SIGKILL");')).signal).to.equal("SIGKILL");
    // The first holder waits until the other process has found the lock taken.
    const work = `fs.mkdirSync("busy");
      while (!fs.existsSync("waited")) await new Promise((resolve) => setTimeout(resolve, 10));
      fs.rmdirSync("busy");`;
    const runs = [0, 1].map(() => promisify(execFile)(process.execPath, locked(work), { cwd: clone }));
    for (const { child } of runs) child.stderr?.once("data", () => write("waited", ""));
    const said = (await Promise.all(runs)).map(({ stderr }) => stderr);
    expect(said).to.have.members(["", "waiting for another command, which is building bft ...\n"]);
  });
});
