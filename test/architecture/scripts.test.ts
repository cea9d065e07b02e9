import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { build } from "esbuild";
import { inProject } from "../support/project.ts";

const { HARNESSES } = await import(inProject("scripts/lib/harnesses.ts"));
const { scripts } = JSON.parse(readFileSync(inProject("package.json"), "utf8"));

const launch = (...args: readonly string[]) =>
  spawnSync(process.execPath, ["scripts/launch.ts", ...args], { cwd: inProject(), encoding: "utf8" });

describe("the scripts of npm", () => {
  it("are at most 20", () => {
    expect(Object.keys(scripts)).to.have.length.at.most(20);
  });

  it("include each script and campaign that a page cites", () => {
    const manual = readdirSync(inProject("docs"), { recursive: true, encoding: "utf8" }).map((file) => `docs/${file}`);
    const pages = ["README.md", "CONTRIBUTING.md", "test/README.md", ...manual.filter((file) => file.endsWith(".md"))];
    const text = pages.map((page) => readFileSync(inProject(page), "utf8")).join("\n");
    expect(Object.keys(scripts)).to.include.members(text.match(/(?<=npm run )[a-z][\w:-]*/g) as string[]);
    expect(Object.keys(HARNESSES.campaign.named)).to.include.members(text.match(/(?<=run campaign -- )[a-z]+/g) as string[]);
  });

  it("answer --help after a name with the commands of the manual", () => {
    const { status, stdout } = launch("bench", "search", "--help");
    expect([status, stdout.includes("\n  npm run bench -- search --quick")]).to.deep.equal([0, true]);
  });

  it("run a tier with one job", async () => {
    const { select } = await import(inProject("scripts/lib/selection.ts"));
    const isSerial = (...args: string[]) => select(args).mochaArgs.includes("--no-parallel");
    expect([isSerial("--jobs", "1"), isSerial("-j1"), isSerial("--jobs=12"), isSerial()]).to.eql([true, true, false, false]);
  });

  it("fail the build if a replacement in a dependency matches nothing", async () => {
    const { patching, requireMatches } = await import(inProject("scripts/lib/patching.ts"));
    const [matching, stale] = ["Uint8Array", "no such text"].map((from) =>
      patching(from, [[/ed25519.index\.js$/, from, "Array"]]),
    );
    const entryPoints = [inProject("packages/net/node_modules/@noble/ed25519/index.js")];
    for (const plugin of [matching, stale]) await build({ entryPoints, plugins: [plugin], write: false });
    requireMatches([matching]);
    expect(() => requireMatches([matching, stale])).to.throw("no such text");
  });

  for (const script of ["campaign", "bench"])
    it(`list the names of ${script}, each with a program, and refuse another name`, () => {
      const [listed, refused] = [launch(script, "--list"), launch(script, "constructor")];
      expect([listed.status, refused.status === 0]).to.deep.equal([0, false]);
      for (const [name, { file }] of Object.entries<{ file: string }>(HARNESSES[script].named)) {
        expect(existsSync(inProject(file)), file).to.equal(true);
        expect(listed.stdout).to.include(`\n  ${name} `);
        expect(refused.stderr).to.include(name);
      }
    });
});
