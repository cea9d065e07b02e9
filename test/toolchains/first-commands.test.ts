import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { expect } from "chai";
import { inProject } from "../support/project.ts";

const BUILT = /(?:^|\/)(?:node_modules|dist|build|bundle|target|oclif\.manifest\.json|\.git|\.bft.*|\.runtime)$/;

describe("the first commands in a copy without run bits, in which nothing is installed", function () {
  this.timeout(1_200_000);
  let dir: string;
  let env: NodeJS.ProcessEnv;
  const inCopy = (file: string) => path.join(dir, "bft", file);
  const typed = (line: string) => promisify(execFile)("sh", ["-c", line], { cwd: inCopy("."), env });

  /** As a ZIP of a later version would, this gives the changed file a time before the last build. */
  function edit(file: string, from: string, to: string): void {
    const text = readFileSync(inCopy(file), "utf8");
    expect(text).to.contain(from);
    writeFileSync(inCopy(file), text.replace(from, to));
    utimesSync(inCopy(file), 1e9, 1e9);
  }

  before(() => {
    dir = realpathSync(mkdtempSync(path.join(tmpdir(), "bft-first-")));
    const filter = (file: string) => !BUILT.test(path.relative(inProject(), file));
    cpSync(inProject(), inCopy("."), { recursive: true, verbatimSymlinks: true, filter });
    for (const file of ["bft", "packages/cli/bin/bft.js"]) chmodSync(inCopy(file), 0o644);
    const ofNpm = { prefix: "global", cache: "cache", store_dir: "store" };
    const folders = Object.entries(ofNpm).map(([name, folder]) => [`npm_config_${name}`, path.join(dir, folder)]);
    env = { ...process.env, ...Object.fromEntries(folders) };
  });
  after(() => rmSync(dir, { recursive: true, force: true }));

  it("npm install --global . works with an empty cache, and ./bft then has nothing to build", async () => {
    await typed("npm install --global .");
    for (const program of ["../global/bin/bft", "./bft"]) {
      const { stdout, stderr } = await typed(`${program} --version`);
      expect({ name: stdout.split("/")[0], stderr }).to.deep.equal({ name: "bft", stderr: "" });
    }
  });

  it("the global bft builds once after a change in another package", async () => {
    edit("packages/core/src/protocols/index.ts", "\nexport ", '\nReflect.get(globalThis, "console").log("changed");\nexport ');
    for (const builds of [true, false]) {
      const { stdout, stderr } = await typed("../global/bin/bft flaws");
      expect({ first: stdout.split("\n")[0], builds: stderr.includes("building bft") }).to.deep.equal({
        first: "changed",
        builds,
      });
    }
  });

  it("./bft installs its dependencies whatever people have set in ~/.npmrc for their own projects", async () => {
    const own = readFileSync(inCopy(".npmrc"), "utf8");
    const settings = [
      "engine-strict=true",
      "optional=false",
      "package-lock=false",
      "node-linker=hoisted",
      "auto-install-peers=false",
    ];
    writeFileSync(inCopy(".npmrc"), `${own}${settings.join("\n")}\n`);
    rmSync(inCopy("node_modules"), { recursive: true });
    const { stdout } = await typed(
      "./bft --version && ./bft new protocol a.ts && ./bft sim run --protocol ./a.ts --seeds 1",
    ).finally(() => {
      writeFileSync(inCopy(".npmrc"), own);
    });
    expect(stdout).to.match(/^bft\//);
  });

  it("a dependency that a failed install has deleted comes back", async () => {
    rmSync(inCopy("packages/core/node_modules/cbor-x"));
    expect((await typed("npm run prepare")).stderr).to.contain("installing the dependencies");
    expect(existsSync(inCopy("packages/core/node_modules/cbor-x"))).to.equal(true);
  });

  it("the linter leaves alone what README's commands write into the clone", async () => {
    await typed("./bft new protocol mine.ts --like dbft");
    const { stdout, stderr } = await typed(
      "node_modules/.bin/biome format --no-errors-on-unmatched mine.ts bft-protocol.d.ts knip.json",
    );
    expect(stdout + stderr).to.contain("Checked 1 file ");
  });

  it("npm install works after a build, and leaves its lockfile alone", async () => {
    await typed("npm install");
    expect(readFileSync(inCopy("package-lock.json"), "utf8")).to.equal(readFileSync(inProject("package-lock.json"), "utf8"));
    chmodSync(inCopy("bft"), 0o644);
    expect((await typed("npm start -- --help")).stdout).to.contain("./bft up [flags]");
  });

  it("Mocha runs a test's source, and npm test --watch in a package notices an edit", async () => {
    const file = "packages/net/test/habit.test.ts";
    writeFileSync(inCopy(file), 'it("passes", (): void => undefined);\n');
    expect((await typed(`node_modules/.bin/mocha ${file}`)).stdout).to.contain("1 passing");

    const watcher = spawn("npm", ["test", "--", "--watch", "test/habit.test.ts"], { cwd: inCopy("packages/net"), env });
    const closed = once(watcher, "close");
    let printed = "";
    let isEdited = false;
    watcher.stdout.on("data", (chunk) => {
      printed += chunk;
      const ends = printed.match(/ failed\n/g)?.length;
      if (ends === 2) watcher.kill();
      if (ends !== 1 || isEdited) return;
      isEdited = true;
      edit(file, "undefined", 'JSON.parse("")');
    });
    watcher.stderr.resume();
    await closed;
    expect(printed.match(/^\d+ passed.*/gm)).to.deep.equal(["1 passed, 0 failed", "0 passed, 1 failed"]);
  });
});
