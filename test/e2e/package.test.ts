import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import type { PageName } from "@bft/basics/manual";
import { expect } from "chai";
import { installPackage } from "../support/package.ts";
import { inManual, inProject } from "../support/project.ts";

const run = promisify(execFile);

const MEGABYTES_MAX = 60;
const PACKAGES_MAX = 40;

/** Returns the first JavaScript program on a page of the documentation. */
function firstProgram(page: PageName): string {
  return /^```js\n(.*?)^```$/ms.exec(readFileSync(inManual(page), "utf8"))?.[1] ?? "";
}

describe("the npm package", () => {
  let dir: string;
  let env: NodeJS.ProcessEnv;

  const inFolder = async (command: string, ...args: readonly string[]): Promise<string> =>
    (await run(command, args, { cwd: dir, env, maxBuffer: 1 << 26 })).stdout;
  const bft = (...args: readonly string[]): Promise<string> => inFolder(join(dir, "node_modules", ".bin", "bft"), ...args);

  before(async () => {
    ({ dir, env } = await installPackage());
  });
  after(async () => {
    await bft("down").catch(() => undefined);
    await rm(dir, { recursive: true, force: true });
  });

  it(`installs less than ${MEGABYTES_MAX} MB in at most ${PACKAGES_MAX} packages`, async () => {
    const packages = (await inFolder("npm", "ls", "--all", "--parseable")).trim().split("\n").slice(1);
    expect(packages).to.have.length.within(1, PACKAGES_MAX);
    const [kilobytes] = (await inFolder("du", "-sk", "node_modules")).split("\t");
    expect(Number(kilobytes) / 1024).to.be.below(MEGABYTES_MAX);
  });

  it("has types that need no others", async () => {
    const program =
      'import { type Cluster, connect } from "bft-cli/client";\nexport const cluster: Promise<Cluster> = connect();\n';
    writeFileSync(join(dir, "typed.ts"), program);
    const tsc = inProject("node_modules", "typescript", "bin", "tsc");
    const options = ["--noEmit", "--strict", "--module", "nodenext", "--target", "es2022"];
    expect(await inFolder(process.execPath, tsc, ...options, "typed.ts").catch(({ stdout }) => stdout)).to.equal("");
  });

  it("replays the kept run of a flaw, and saves its transcript", async () => {
    expect(await bft("flaws", "zyzzyva")).to.match(/^A fork[\s\S]*^With the fix, the attack stops/m);
    const replay = await bft("sim", "replay", ".bft-sim/latest/zyzzyva.txt").catch(({ stdout }) => stdout);
    expect(replay).to.contain("agreement violated");
  });

  it("contains no source maps or tests", () => {
    const files = readdirSync(join(dir, "node_modules", "bft-cli"), { recursive: true }).map(String);
    const ofTestCommand =
      /bundle\/commands\/test(\/(index|merge)\.js)?$|^docs\/(.*\.md|testing)$|^packages\/testing(\/README\.md)?$/;
    expect(files.filter((file) => /\.map$|test/.test(file) && !ofTestCommand.test(file))).to.deep.equal([]);
  });

  it("contains the manual where --help says, with each page that the help names, and each file that a page links to", async () => {
    const manual = (await bft("--help")).trimEnd().split("\n").at(-1)?.trim() ?? "";
    expect(manual).to.match(/node_modules\/bft-cli\/docs$/);
    expect(await bft("test", "--help")).to.contain(manual);
    const help = readFileSync(join(manual, "../packages/cli/oclif.manifest.json"), "utf8");
    const named = Array.from(help.matchAll(/docs\/([\w/-]+\.md)/g), ([, page = ""]) => join(manual, page));
    const pages = readdirSync(manual, { recursive: true, encoding: "utf8" }).filter((file) =>
      /^(?!design|maintainers).*\.md$/.test(file),
    );
    const linked = [...pages, "../README.md"].flatMap((page) => {
      const links = readFileSync(join(manual, page), "utf8").matchAll(/\]\(([\w./-]+)[#)]/g);
      return Array.from(links, ([, target = ""]) => join(manual, dirname(page), target));
    });
    expect(named).to.include(join(manual, "testing", "ci.md"));
    expect(linked).to.include(join(manual, "examples/nodes/snapshot-app.mjs"));
    expect([...named, ...linked].filter((file) => !existsSync(file))).to.deep.equal([]);
  });

  it("contains the licenses of all bundled libraries and of the page's font", () => {
    const bundled = (name: string) => readFileSync(join(dir, "node_modules", "bft-cli", "packages", "cli", "bundle", name));
    const licenses = bundled("licenses.txt").toString();
    for (const name of ["@noble/ed25519", "cbor-x", "ink", "pino", "react", "yoga-layout"])
      expect(licenses).to.match(new RegExp(`^${name} \\d+\\.\\d+\\.\\d+ \\(MIT\\)$`, "m"));
    expect(gunzipSync(bundled("play.html.gz")).toString())
      .to.match(/^preact \d+\.\d+\.\d+ \(MIT\)$/m)
      .and.match(/SIL OPEN FONT LICENSE Version 1\.1/);
  });

  it("the installed program can run and benchmark a cluster", async () => {
    await bft("up", "--detach");
    expect(await bft("submit", "--quiet", "set x 1")).to.equal("ok\n");
    const bench = (duration: string) => bft("bench", "--rate", "20", "--duration", duration, "--warm-up", "100ms", "--json");
    // A busy machine might answer nothing in a short time.
    const measured = JSON.parse(await bench("1s").catch(() => bench("10s")));
    expect(measured.clients.operationsPerSecond).to.be.above(0);
  });

  it("the first program in docs/clusters/clients.md runs with the installed package", async () => {
    writeFileSync(join(dir, "program.js"), firstProgram("clients"));
    expect(await inFolder("node", "program.js")).to.equal("1\n");
  });

  it("the installed program can create a new protocol, and run the first service in docs/clusters/services.md with it", async () => {
    await bft("down");
    await bft("new", "protocol", "mine");
    await bft("sim", "run", "--protocol", "./mine.js", "--seeds", "1", "--jobs", "1");
    mkdirSync(join(dir, "own"));
    writeFileSync(join(dir, "own", "votes.js"), firstProgram("services"));
    await bft("up", "--detach", "--fresh", "--protocol", "./mine.js", "--service", "./own/votes.js");
    expect(await bft("submit", "--quiet", "vote ann")).to.equal("ann has 1\n");
  });
});
