import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";
import { placeOf, searchWith } from "./habits.ts";

const BUILD_MS = 900_000;
/** The compiled dependencies stay for the next run. */
const env = { CARGO_TARGET_DIR: inProject("build", "cargo"), ...process.env };

function succeed(cwd: string, command: string, ...args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8", timeout: BUILD_MS });
  expect(status, `${command} ${args.join(" ")} in ${cwd}\n${stdout}${stderr}`).to.equal(0);
}

const hasRust = () => ["clippy", "fmt"].every((tool) => spawnSync("cargo", [tool, "--version"]).status === 0);

const init = (seed?: number) => ({ type: "init", id: 0, n: 4, f: 1, now: 0, seed });
const bodyWith = (json: string) => ({ type: "sample", height: 1, round: 0, data: btoa(json) });
const show = (body: unknown) => ({ type: "show", body });
const forge = (fields: unknown, sign = false) => ({ type: "forge", body: bodyWith(""), fields, sign });

type Answer = readonly Readonly<{ do: string; name?: string; fields?: unknown; body?: object }>[];

describe("the skeleton of an adapter in Rust, which needs cargo, clippy and rustfmt", function () {
  this.timeout(BUILD_MS);
  let lab: Lab;

  before(async function () {
    lab = await Lab.open();
    if (!hasRust()) return this.skip();
    await lab.ok("new", "adapter", "mine", "--language", "rust");
  });
  after(() => lab.close());

  const inSkeleton = (command: string, ...args: readonly string[]) => succeed(join(lab.dir, "mine"), command, ...args);

  /** Starts the latest build with these lines. `seen` has the names of the timers in each answer. */
  function probe(...lines: readonly object[]) {
    const input = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
    const { status, stdout, stderr } = spawnSync(join(lab.dir, "mine", "replica"), { input, encoding: "utf8" });
    const printed = stdout.split("\n").slice(0, -1);
    const answers = printed.map((answer) => JSON.parse(answer) as Answer);
    const seen = answers.map((answer) => answer.flatMap(({ name }) => name ?? []));
    return { status, stderr, answers, seen };
  }

  const firstActionFor = (line: object) => probe(init(1), line).answers[1]?.[0];
  const forged = (fields: unknown, sign = false) => firstActionFor(forge(fields, sign))?.body;
  const treeOf = (body: unknown) => firstActionFor(show(body))?.fields;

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

  it("signs a forged message with the liar's own key, and tells its own lie only about a signed message", () => {
    inSkeleton("./build.sh", "--locked");
    expect(probe(init()).answers[0]?.[0]).to.include({ do: "declare", fields: true });
    const statement = { author: 2, phase: "Vote", height: 1, round: 3, block: { nonce: 7, requests: [] } };
    const packet = { statement, signature: 0 };
    const lieAbout = (body: unknown) => firstActionFor({ type: "lie", name: "other-value", to: [1], body })?.body;
    expect(treeOf(forged(packet))).to.eql(packet);
    expect(lieAbout(forged(packet))).to.equal(undefined);
    expect(treeOf(lieAbout(forged(packet, true)))).to.nested.include({ "statement.author": 0, "statement.block.nonce": 8 });
  });

  describe("on Linux, with an engine that waits,", () => {
    before(function () {
      if (process.platform !== "linux") return this.skip();
      cpSync(inProject("test", "toolchains", "adapters", "habits.rs"), join(lab.dir, "mine", "examples", "habits.rs"));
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
      it(`runs ${habit} in ${took} of the virtual clock, also in a process that is used again`, () => {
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
      cpSync(inProject("test", "toolchains", "adapters", "probe.rs"), join(lab.dir, "mine", "examples", "probe.rs"));
      inSkeleton("cargo", "add", "getrandom@=0.3.4");
      inSkeleton("cargo", "add", "getrandom@=0.2.16", "--rename", "old_getrandom");
      inSkeleton("./build.sh", "--example", "probe");
    });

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

    const LARGEST = "18446744073709551615";
    const EMPTY = { name: "", view: 0, hash: "0x0000", payload: [], signers: [], votes: {}, proof: null, tagged: null };

    it("shows bytes and large integers as strings, and forges the same message from that tree", () => {
      const body = bodyWith(
        `{"name":"0x01","view":${LARGEST},"hash":[1,171],"payload":[255],"signers":[1,2],"votes":{"3":true},` +
          `"proof":{"Nested":{"Share":[1,-2]}},"tagged":{"$type":"Seal","bytes":[2],"nonce":${LARGEST}}}`,
      );
      expect(treeOf(body)).to.deep.include({ view: LARGEST, hash: "0x01ab", payload: "0xff", signers: [1, 2] });
      expect(forged(treeOf(body))).to.eql({ ...body, parent: "0x01" });
    });

    it("tells bytes, text and a type with two forms apart under a tag", () => {
      const tagged = { $type: "Peer", address: "127.0.0.1", key: [1, 255], name: "0x02", flags: [3] };
      const body = bodyWith(JSON.stringify({ ...EMPTY, hash: [0, 0], tagged }));
      expect(treeOf(body).tagged).to.eql({ ...tagged, key: "0x01ff", flags: "0x03" });
      expect(firstActionFor({ ...forge(treeOf(body)), body }).body.data).to.equal(body.data);
    });

    it("reads null as an empty value, wraps integers around, and pads arrays", () => {
      expect(treeOf(forged(null))).to.eql(EMPTY);
      const tree = treeOf(forged({ ...EMPTY, view: -1, hash: "0x07", proof: { Timeout: { view: 257 } } }));
      expect(tree).to.eql({ ...EMPTY, view: LARGEST, hash: "0x0700", proof: { Timeout: { view: 1 } } });
    });

    for (const [verb, why, line] of [
      ["unpack", "a panic", show(bodyWith(JSON.stringify({ ...EMPTY, hash: [0, 0], name: "unpack" })))],
      ["pack", "a panic", forge({ ...EMPTY, name: "pack" })],
      ["forge", "a wrong type", forge({ ...EMPTY, view: "soon" })],
      ["forge", "an endless value", forge({ ...EMPTY, proof: { Nested: null } })],
    ] as const)
      it(`answers [] and goes on if it can't ${verb} a message because of ${why}`, () => {
        const { status, stderr, answers } = probe(init(1), line);
        expect([status, answers[1]]).to.eql([0, []]);
        expect(stderr).to.include(`the adapter can't ${verb} this sample`);
      });

    it("sends a forged message as it is if signing panics", () => {
      const tree = { ...EMPTY, name: "sign", proof: "Genesis" };
      expect(treeOf(forged(tree, true))).to.eql(tree);
    });

    it("forges without changing timers, the clock, or the random numbers of the engine and of later lies", () => {
      const lie = forge(EMPTY, true);
      const timers = ["draw", "look"].map((name) => ({ type: "timer", name, now: 1 }));
      const { answers, seen } = probe(init(1), lie, ...timers, lie);
      expect(answers.slice(2)).to.eql(probe(init(1), ...timers, lie).answers.slice(1));
      expect(answers[1]).to.have.lengthOf(1).and.eql(answers[4]);
      expect(seen[3]).to.eql(["1ms"]);
    });

    it("names the right command if somebody else writes to it", () => {
      const { status, stderr } = probe({ hello: true });
      expect(status).to.equal(2);
      expect(stderr).to.include("bft sim run --protocol ./replica");
    });
  });
});
