import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";
import { MAY_INSTALL } from "../nodes/install.ts";
import { placeOf, searchWith } from "./habits.ts";
import { hasGo } from "./has-go.ts";

/** Writes a skeleton whose `start` comes from the file with this name. */
async function skeletonWith(lab: Lab, name: string): Promise<void> {
  await lab.ok("new", "adapter", name);
  const adapter = join(lab.dir, name, "adapter.go");
  writeFileSync(adapter, readFileSync(adapter, "utf8").replace("func start(", "func standIn("));
  copyFileSync(inProject(`test/toolchains/adapters/${name}.go`), join(lab.dir, name, `${name}.go`));
}

/** Starts one process, and in it one run for each seed. `sent` has the data of the messages of this type. */
function runsOf(program: string, type: string, seeds: readonly number[], env = process.env) {
  const lines = seeds.flatMap((seed) => [
    { type: "init", id: 1, n: 4, f: 1, seed, now: 0 },
    { type: "timer", name: "engine", now: 500 },
  ]);
  const input = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const { stdout, stderr, status } = spawnSync(program, { input, env, encoding: "utf8", timeout: 60_000 });
  expect(status, stderr).to.equal(0);
  const messages = [...stdout.matchAll(new RegExp(`"type":"${type}".*?"data":"(.*?)"`, "g"))];
  return { stdout, stderr, sent: messages.map(([, data = ""]) => JSON.parse(atob(data))) };
}

describe("the skeleton in Go, which needs Go 1.27", function () {
  this.timeout(600_000);
  let lab: Lab;
  const inFolder = (folder: string, command: string, ...args: string[]) =>
    execFileSync(command, args, { cwd: join(lab.dir, folder), encoding: "utf8" });

  before(async function () {
    lab = await Lab.open();
    if (!hasGo()) this.skip();
    await lab.ok("new", "adapter", "mine");
    await skeletonWith(lab, "probe");
    await skeletonWith(lab, "fields");
    await lab.ok("new", "adapter", "chained", "--like", "go-chained");
    for (const name of ["mine", "probe", "fields"]) inFolder(name, "./build.sh");
  });
  after(() => lab.close());

  function probe(...seeds: number[]) {
    const runs = runsOf(join(lab.dir, "probe/replica"), "probe", seeds);
    return { ...runs, sent: runs.sent[0] };
  }

  it("passes go vet, and all adapters pass gofmt", () => {
    inFolder("mine", "go", "vet", "-overlay", ".runtime/overlay.json", ".");
    inFolder("chained", "go", "vet", "./...");
    const files = readdirSync(inProject("adapters"), { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".go") && !file.includes(".runtime"))
      .map((file) => inProject("adapters", file));
    expect(files).to.include(inProject("adapters/cometbft/adapter.go"));
    expect(inFolder("mine", "gofmt", "-l", ...files)).to.equal("");
  });

  for (const lie of ["twin", "other-value"])
    it(`has no lock, so a search with the lie ${lie} finds a fork that repeats`, async () => {
      const { stdout } = await lab.run("sim", "run", "--protocol", "mine/replica", "--behaviour", lie, "--jobs", "1");
      expect(stdout).to.include("a fork at height").and.include(`took effect: ${lie}`).and.not.include("not always");
    });

  it("shows any struct as a tree, fills it from a changed tree, and survives the adapter's panics", () => {
    const tree = {
      ...{ View: "1152921504606846976", Hash: "0x01ff", Time: "1970-01-01T00:00:00.000000005Z", Stake: "9" },
      ...{ Votes: { 2: { Bytes: "0x07" } }, OneOf: { $type: "*main.sampleCase", Bytes: "0x" }, Signed: false },
    };
    const changes = [{ Stake: null }, { Votes: null }, { View: -1, Hash: "0x02", OneOf: { ...tree.OneOf, Bytes: "0x00" } }];
    const forgeries = changes.map((change) => ({ type: "forge", sign: true, fields: { ...tree, ...change } }));
    const input = [{ type: "init", id: 1, n: 4, f: 1, seed: 1 }, { type: "show" }, ...forgeries]
      .map((line) => `${JSON.stringify(line)}\n`)
      .join("");
    const { stdout } = spawnSync(join(lab.dir, "fields/replica"), { input, encoding: "utf8" });
    const [, shown, unpacked, unsigned, changed] = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect([shown, unpacked]).to.eql([[{ do: "fields", fields: tree }], []]);
    expect(JSON.parse(unsigned[0].body.vote)).to.include({ Votes: null, Signed: false, Time: tree.Time });
    expect(changed[0].body.vote)
      .to.include('"View":18446744073709551615,"Hash":[2,0]')
      .and.include('{"Bytes":"AA=="},"Signed":true');
  });

  describe("with many kinds of types", () => {
    before(async () => {
      await skeletonWith(lab, "kinds");
      inFolder("kinds", "go", "get", "google.golang.org/protobuf@v1.36.12");
      inFolder("kinds", "./build.sh");
    });

    function ask(type, ...lines) {
      const all = [{ type: "init", id: 1, n: 4, f: 1, seed: 1 }, { type: "show" }, ...lines];
      const input = all.map((line) => `${JSON.stringify({ ...line, body: { type } })}\n`).join("");
      const { stdout, stderr } = spawnSync(join(lab.dir, "kinds/replica"), { input, encoding: "utf8" });
      expect(stderr).to.equal("");
      return JSON.parse(stdout.trim().split("\n").at(-1))[0];
    }
    const forged = (type, change) => ask(type, { type: "forge", fields: change(ask(type).fields) }).body.vote;

    for (const type of ["library", "votes", "opaque", "open"])
      it(`rebuilds the sample "${type}" from its unchanged tree`, () => expect(forged(type, (tree) => tree)).to.equal("same"));

    it("moves what is hidden with its element, and changes only the appended copy", () => {
      expect(ask("votes").fields[0]).to.eql({ place: { Round: 1 }, $hidden: ["signature"] });
      expect(forged("votes", ([a, b]) => [b, a, { place: { Round: 9 } }])).to.equal("&[2b 1a 9a]");
    });

    it("changes protobuf messages of both APIs, by the paths of release 0.10.0", () => {
      expect(forged("opaque", ({ I1 }) => ({ I1: I1 + 1 }))).to.equal("i1:8");
      expect(ask("open").fields).to.have.nested.property("Fields.votes.Kind.ListValue.Values[1].Kind.StringValue", "b");
      const other = { Fields: { votes: { Kind: { BoolValue: null } } } };
      expect(forged("open", () => other))
        .to.contain("bool_value:false")
        .and.not.contain("list_value");
    });

    it("names the types of messages without fields in the verdict", async () => {
      const flags = ["--behaviour", "invented", "--work", "1", "--seed", "1", "--jobs", "1", "--json"];
      const { stdout } = await lab.run("test", "kinds/replica", "--without", "liveness", ...flags);
      expect(JSON.parse(stdout).notTested.join()).to.match(/lies about [^:]*proposal[^:]*: the adapter shows no fields/);
    });

    it("leaves an adapter without protobuf free of it", () => {
      inFolder("mine", "go", "mod", "tidy");
      expect(readFileSync(join(lab.dir, "mine/go.mod"), "utf8")).to.not.contain("require");
    });
  });

  describe("with chained blocks", () => {
    const manual = readFileSync(inProject("docs/engines/adapters.md"), "utf8");
    const mistakes = [...manual.matchAll(/^\| (a [^|]+) \| `(.+)` \| `(.+)` \|$/gm)];

    function build(correct = "", wrong = "") {
      const source = readFileSync(inProject("adapters/go-chained/engine/engine.go"), "utf8");
      writeFileSync(join(lab.dir, "chained/engine/engine.go"), source.replace(correct, wrong));
      inFolder("chained", "./build.sh");
    }

    it("passes a short search, and has three mistakes to plant", async () => {
      build();
      await lab.ok("test", "chained/replica", "--work", "3", "--no-fail-if-short", "--seed", "1", "--jobs", "1");
      expect(mistakes).to.have.length(3);
    });

    it("tells an invented lie of a transcript that release 0.10.0 wrote", async () => {
      build("!r.isCertificate(certificate)", "false");
      const transcript = inProject("test/toolchains/adapters/invented-0.10.0.txt");
      const { stdout } = await lab.run("sim", "replay", transcript, "--protocol", "chained/replica");
      expect(stdout).to.match(/^verdict: .*a fork/m);
    });

    for (const [, mistake, correct, wrong] of mistakes)
      it(`forks with ${mistake}`, async () => {
        build(correct, wrong);
        const { stdout } = await lab.run(
          "sim",
          "explore",
          "--protocol",
          "chained/replica",
          "--without=liveness",
          "--jobs=1",
          "--json",
        );
        expect(JSON.parse(stdout).violation?.what, stdout).to.include("a fork");
      });
  });

  it("repeats signatures, maps, random numbers and times, even those from before main", () => {
    expect(new Set(Array.from({ length: 50 }, () => probe(5).stdout)).size).to.equal(1);
    expect(probe(5).sent.age).to.equal(0);
  });

  it("chooses differently with another seed", () => {
    const [first, second] = [probe(5).sent, probe(6).sent];
    for (const field of ["signature", "globalMap", "localMap", "number"]) expect(first[field], field).to.not.eql(second[field]);
  });

  it("answers after a further init exactly as a new process does", () => {
    expect(probe(5, 6, 5).stdout).to.equal([5, 6, 5].map((seed) => probe(seed).stdout).join(""));
  });

  it("repeats a run if it is built with the toolchain that build.sh suggests, which Go downloads", async function () {
    if (!MAY_INSTALL) this.skip();
    const [, toolchain] = /GOTOOLCHAIN=(go\S+)/.exec(readFileSync(inProject("adapters/go/build.sh"), "utf8")) ?? [];
    await lab.ok("new", "adapter", "downloaded");
    for (const file of ["adapter.go", "probe.go"]) copyFileSync(join(lab.dir, "probe", file), join(lab.dir, "downloaded", file));
    execFileSync(join(lab.dir, "downloaded/build.sh"), { env: { ...process.env, GOTOOLCHAIN: toolchain } });
    expect(inFolder("downloaded", "go", "version", "replica")).to.equal(`replica: ${toolchain}\n`);
    const run = () => runsOf(join(lab.dir, "downloaded/replica"), "probe", [5]).stdout;
    expect(run()).to.include('"type":"probe"').and.equal(run());
  });

  it("waits for a goroutine that was started before main", () => {
    expect(probe(5).sent.worker).to.equal(42);
  });

  it("keeps what the engine prints out of its answers", () => {
    const { stdout, stderr } = probe(5);
    expect(stdout).to.not.include("printed");
    expect(stderr).to.equal("printed before main\nprinted by a logger\nprinted to the descriptor\n");
  });
});

describe("ordinary code in Go 1.27", function () {
  this.timeout(600_000);
  let lab: Lab;

  before(async function () {
    lab = await Lab.open();
    if (!hasGo()) this.skip();
    await skeletonWith(lab, "habits");
    execFileSync(join(lab.dir, "habits/build.sh"));
  });
  after(() => lab.close());

  const runs = (habit: string, ...seeds: number[]) =>
    runsOf(join(lab.dir, "habits/replica"), "habit", seeds, { ...process.env, HABIT: habit });

  it("draws the order of each walk through a map from the seed, whatever the process has done before", () => {
    const { sent } = runs("walks", ...Array(200).keys());
    // In plain Go, two walks through four entries differ with a probability of 9/16.
    expect(sent.filter(([first, second]) => first !== second).length).to.be.within(90, 135);
    for (let seed = 0; seed < 20; seed++) expect(runs("walks", seed).sent).to.eql([sent[seed]]);
  });

  it("walks through a large map in the same order on a processor without AES", () => {
    const env = { ...process.env, HABIT: "large-map", GODEBUG: "cpu.aes=off" };
    const { sent } = runsOf(join(lab.dir, "habits/replica"), "habit", [5], env);
    expect(sent[0]).to.have.length(40);
    expect(sent).to.eql(runs("large-map", 5).sent);
  });

  for (const habit of [
    ...["pooled-timer", "global-wait-group", "global-condition", "global-context", "global-ticker"],
    ...["ticker-in-init", "sleep-in-init", "worker-in-init", "busy-clock", "busy-yield", "busy-select"],
    ...["signals", "finalizer", "listener"],
  ])
    it(`runs ${habit} on the false clock, in a used process as in a new one`, () => {
      const { stdout, sent } = runs(habit, 5, 6, 5);
      expect(sent).to.eql([30, 30, 30]);
      expect(stdout).to.equal([5, 6, 5].map((seed) => runs(habit, seed).stdout).join(""));
    });

  for (const [habit, words] of [
    ["lazy-ticker", "set Resets to false"],
    ["global-inbox", "set Resets to false"],
    ["start-waits", "does not return"],
    ["pipe", "waits for a socket"],
    ["system-call", "waits for a socket"],
    ["spin", "never waits"],
  ] as const)
    it(`names the limit of bft and the line for ${habit}`, async () => {
      const { code, output, place } = await searchWith(lab, habit, "habits/replica");
      expect(output).to.include("a limit of bft").and.include(words).and.not.include("because of a bug");
      expect({ code, place }, output).to.eql({ code: 2, place: placeOf(habit, "habits.go") });
    });
});
