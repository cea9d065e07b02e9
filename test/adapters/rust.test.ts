import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.js";
import { inProject } from "../support/project.js";
import { placeOf, searchWith } from "./habits.js";

const BUILD_MS = 900_000;
/** The compiled dependencies stay for the next run. */
const env = { CARGO_TARGET_DIR: inProject("build", "cargo"), ...process.env };

function succeed(cwd: string, command: string, ...args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8", timeout: BUILD_MS });
  expect(status, `${command} ${args.join(" ")} in ${cwd}\n${stdout}${stderr}`).to.equal(0);
}

const hasRust = () => ["clippy", "fmt"].every((tool) => spawnSync("cargo", [tool, "--version"]).status === 0);

describe("the skeleton of an adapter in Rust, which needs cargo, clippy and rustfmt @long", function () {
  this.timeout(BUILD_MS);
  let lab: Lab;

  before(async function () {
    lab = await Lab.open();
    if (!hasRust()) return this.skip();
    await lab.ok("new", "adapter", "mine", "--language", "rust");
  });
  after(() => lab.close());

  const inSkeleton = (command: string, ...args: readonly string[]) => succeed(join(lab.dir, "mine"), command, ...args);

  it("is formatted, like all adapters in Rust", () => {
    const folders = readdirSync(inProject("adapters")).map((name) => inProject("adapters", name));
    const inRust = folders.filter((folder) => existsSync(join(folder, "Cargo.toml")));
    expect(inRust).to.include(inProject("adapters", "rust"));
    for (const folder of inRust) succeed(folder, "cargo", "fmt", "--all", "--check");
  });

  it("passes clippy", () => {
    inSkeleton("cargo", "clippy", "--release", "--locked", "--workspace", "--", "-D", "warnings");
  });

  it("builds, and the search finds the fork of its stand-in", async () => {
    inSkeleton("./build.sh", "--locked");
    const program = join(lab.dir, "mine", "replica");
    const { code, stdout } = await lab.run("sim", "run", "--protocol", program, "--jobs", "1", "--without", "liveness");
    expect(code, stdout).to.equal(1);
    expect(stdout).to.include("a fork at height").and.not.include("does not always do the same");
  });

  describe("on Linux, with an engine that waits,", () => {
    before(function () {
      if (process.platform !== "linux") return this.skip();
      cpSync(inProject("test", "adapters", "habits.rs"), join(lab.dir, "mine", "examples", "habits.rs"));
      inSkeleton("./build.sh", "--example", "habits");
    });

    for (const [habit, took] of [
      ["busy-clock", "30.001ms"],
      ["busy-date", "30.001ms"],
      ["sleep", "3000s"],
      ["channel", "3000s"],
      ["condition", "3000s"],
      ["park", "3000s"],
      ["early-thread", "3000s"],
      ["early-reader", "0ns"],
      ["reader", "0ns"],
      ["worker", "0ns"],
    ])
      it(`runs ${habit} in ${took} of the false clock, also in a process that is used again`, () => {
        const timers = [1, 500].map((now) => ({ type: "timer", name: "look", now }));
        const run = [{ type: "init", id: 0, n: 4, f: 1, now: 0, seed: 1 }, ...timers];
        const input = [...run, ...run].map((line) => `${JSON.stringify(line)}\n`).join("");
        const options = { input, env: { HABIT: habit }, encoding: "utf8", timeout: 60_000 } as const;
        const { status, stdout, stderr } = spawnSync(join(lab.dir, "mine", "replica"), options);
        expect(status, stderr).to.equal(0);
        expect(stdout.match(/(?<="name":")[^"]+/g)).to.eql([took, took]);
      });

    for (const [habit, words] of [
      ["timer-thread", "use node.start_timer"],
      ["waits", "until it calls node.next()"],
    ] as const)
      it(`names the limit of bft and the line for ${habit}`, async () => {
        const { code, output, place } = await searchWith(lab, habit, "mine/replica");
        expect(output).to.include("a limit of bft").and.include(words).and.not.include("because of a bug");
        expect({ code, place }, output).to.eql({ code: 2, place: placeOf(habit, "habits.rs") });
      });
  });

  describe("on Linux, with an engine that uses its operating system,", () => {
    before(function () {
      if (process.platform !== "linux") return this.skip();
      cpSync(inProject("test", "adapters", "probe.rs"), join(lab.dir, "mine", "examples", "probe.rs"));
      inSkeleton("cargo", "add", "getrandom@=0.3.4");
      inSkeleton("cargo", "add", "getrandom@=0.2.16", "--rename", "old_getrandom");
      inSkeleton("./build.sh", "--example", "probe");
    });

    const init = (seed?: number) => ({ type: "init", id: 0, n: 4, f: 1, now: 0, seed });

    /** Starts a process with these lines. `seen` has what the probe has reported for each. */
    function probe(...lines: readonly object[]) {
      const input = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
      const { status, stdout, stderr } = spawnSync(join(lab.dir, "mine", "replica"), { input, encoding: "utf8" });
      const answers = stdout.split("\n").slice(0, -1);
      const seen = answers.map((answer) => (JSON.parse(answer) as { name?: string }[]).flatMap(({ name }) => name ?? []));
      return { status, stderr, seen };
    }

    it("sends what is printed to standard error", () => {
      expect(probe(init(1))).to.include({ status: 0, stderr: "a line of the log\n" });
    });

    it("lets the order of a map and random numbers follow the seed, also in a process that is used again", () => {
      const [first = []] = probe(init(1)).seen;
      const [, other, again] = probe(init(), init(2), init(1)).seen;
      expect(again).to.have.lengthOf(3).and.deep.equal(first);
      for (const each of first) expect(other).to.not.include(each);
    });

    it("lets the clock follow the simulator", () => {
      expect(probe(init(1), { type: "timer", name: "look", now: 90_500 }).seen[1]).to.deep.equal(["90.5s"]);
    });

    it("stops at a panic, even if the engine catches it", () => {
      const { status, stderr } = probe(init(1), { type: "timer", name: "panic", now: 1 });
      expect(status).to.equal(101);
      expect(stderr).to.include("a task has failed");
    });

    it("names the right command if somebody else writes to it", () => {
      const { status, stderr } = probe({ hello: true });
      expect(status).to.equal(2);
      expect(stderr).to.include("bft sim run --protocol ./replica");
    });
  });
});
