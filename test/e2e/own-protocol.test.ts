import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CALM, drawPlan, type Pins, simulate } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { inManual, inProject } from "../support/project.ts";

describe("a user's own protocol", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.ok("new", "protocol", "mine");
  });
  after(() => lab.close());

  /** Runs some seeds in this process, which is much faster than `bft sim run`. Returns the checkers that found a violation. */
  function attacked(file: string, behaviour: Pins["behaviour"], liars: number, seeds: number): readonly string[] {
    allowCustomModules();
    const pins = { protocol: join(lab.dir, file), f: 1, liars, ...(behaviour !== undefined && { behaviour }) };
    const reports = Array.from({ length: seeds }, (_, index) => simulate(drawPlan(index + 1, pins)));
    expect(reports.reduce((sum, { stats }) => sum + stats.lies, 0)).to.be.above(0);
    return reports.flatMap(({ violation }) => violation?.checker ?? []);
  }

  it("can be based on a template that passes its tests", async () => {
    const { code, stdout } = await lab.node("--test", "mine.test.js");
    expect(code, stdout).to.equal(0);
  });

  it("survives a crash of its leader in a real cluster", async () => {
    await lab.ok("up", "--detach", "--fresh", "--protocol", "./mine.js");
    expect(await lab.value("set x 1")).to.equal("ok");
    await lab.kill(0);
    expect(await lab.ok("submit", "--quiet", "get x")).to.equal("1\n");
    await lab.restart(0);
    expect(await lab.ok("trace", "--seq", "2"))
      .to.match(/^propose +/m)
      .and.match(/^accepted +/m);
    await lab.ok("trace", "--seq", "2", "--output", "chart.html");
    expect(await lab.ok("explain", "2")).to.match(/^sequence number 2 was executed by /);
    expect(JSON.parse(await lab.ok("check", "--json"))).to.include({ verdict: "holds" });
    await lab.down();
  });

  it("fails the simulator's checks if it contains a bug", async () => {
    await lab.ok("sim", "run", "--protocol", "./mine.js", "--seeds", "2", "--jobs", "1");
    const right = readFileSync(join(lab.dir, "mine.js"), "utf8");
    // With this bug, a new leader asks too few replicas what they have accepted.
    const wrong = right.replace("promises.length >= replica.quorum", "promises.length >= 1");
    expect(wrong).to.not.equal(right);
    writeFileSync(join(lab.dir, "wrong.js"), wrong);
    const { code, stdout } = await lab.run("sim", "run", "--protocol", "./wrong.js", "--seeds", "100", "--jobs", "1", "--json");
    expect(code).to.equal(1);
    const [found] = (JSON.parse(stdout) as { violations: { transcript: string; violation: { checker: string } }[] }).violations;
    expect(found?.violation.checker).to.be.oneOf(["finality", "agreement"]);
    // A few attempts are enough to see that it works with a user's protocol.
    const shrinking = await lab.ok("sim", "shrink", found?.transcript ?? "", "--runs", "10", "--json");
    const shrunk = JSON.parse(shrinking) as { readonly file: string };
    expect((await lab.run("sim", "replay", shrunk.file, "--page", "failure.html")).code).to.equal(1);
    expect(existsSync(join(lab.dir, "failure.html"))).to.equal(true);
  });

  it("gives its names to the messages in a chart of a simulated run", async () => {
    await lab.ok("new", "protocol", "named", "--like", "tendermint");
    await lab.run("sim", "replay", "--seed", "1", "--protocol", "./named.js", "--trace", "run.jsonl");
    const plain = await lab.run("trace", "--file", "run.jsonl", "--seq", "1");
    expect(plain.stdout).to.match(/^pre-prepare /m);
    expect(plain.stderr).to.match(/add: --protocol \.\/named\.js$/m);
    expect(await lab.ok("trace", "--file", "run.jsonl", "--seq", "1", "--protocol", "./named.js")).to.match(/^proposal /m);
  });

  it("can be attacked with built-in lies", async () => {
    const options = ["--protocol", "./mine.js", "--f", "1", "--liars", "1", "--seeds", "20", "--jobs", "1"];
    const twin = await lab.run("sim", "run", ...options, "--behaviour", "twin");
    expect(twin.code, "one replica with two copies votes twice").to.equal(1);
    expect(twin.stdout).to.match(/^seed \d+: agreement violated/);
    for (const behaviour of ["withhold", "delay"]) expect(attacked("mine.js", behaviour, 1, 3), behaviour).to.deep.equal([]);
  });

  it("can tolerate f liars, but no more", async () => {
    await lab.ok("new", "protocol", "careful", "--tolerates", "lies");
    await lab.ok("up", "--detach", "--fresh", "--protocol", "./careful.js");
    expect(await lab.value("set x 1")).to.equal("ok");
    await lab.lie(1, "wrong-reply");
    await lab.kill(0);
    expect(await lab.value("get x"), "with a lying leader").to.equal("1");
    await lab.down();
    expect(attacked("careful.js", undefined, 1, 3)).to.deep.equal([]);
    expect(attacked("careful.js", "wrong-reply", 2, 3)[0]).to.be.oneOf(["answered", "linearizability"]);
  });

  it("can have another number of replicas, and certificates of several sizes", async () => {
    await lab.ok("new", "protocol", "fast", "--like", "minimmit");
    await lab.ok("sim", "run", "--protocol", "./fast.js", "--seeds", "2", "--jobs", "1");
    await lab.ok("up", "--detach", "--fresh", "--protocol", "./fast.js");
    expect(await lab.value("set x 1")).to.equal("ok");
    await lab.kill(1);
    expect(await lab.value("get x")).to.equal("1");
    expect(JSON.parse(await lab.ok("status", "--json")).replicas).to.have.length(6);
    await lab.down();
  });

  it("can be a published one, whose flaw bft flaws finds and tells before it searches the repair", async () => {
    const flaws = await lab.run("flaws", "dbft", "--jobs", "1", "--repair-budget", "1ms", "--page", "story.html");
    const told = flaws.stdout;
    // So short a time is rarely enough to search anything.
    expect(flaws.code, told + flaws.stderr).to.equal(told.includes("nothing was searched") ? 2 : 0);
    expect(told).to.match(
      /^dBFT 1\.0 \(2016\): a fork[\s\S]*^view 0 [\s\S]*^The fix[\s\S]*\/\/ Flaw: [\s\S]*^Searching the fixed/m,
    );
    expect(readFileSync(join(lab.dir, "story.html"), "utf8")).to.include('id="board"');
    await lab.ok("new", "protocol", "copy", "--like", "zyzzyva");
    const { code, stdout } = await lab.node("--test", "copy.test.js");
    expect(code, stdout).to.equal(0);
  });

  it("can be TypeScript, which the compiler checks against its table, like the example in the manual", async () => {
    await lab.ok("new", "protocol", "typed.ts", "--like", "hotstuff");
    const source = readFileSync(join(lab.dir, "typed.ts"), "utf8");
    writeFileSync(join(lab.dir, "wrong.ts"), source.replace('{ kind: "timeout", view });', '{ kind: "timeout", round: view });'));
    const [, example = ""] = /```ts\n([\s\S]*?)```/.exec(readFileSync(inManual("protocols"), "utf8")) ?? [];
    writeFileSync(join(lab.dir, "manual.ts"), example);
    const files = ["typed.ts", "wrong.ts", "manual.ts"];
    const { stdout } = await lab.node(
      inProject("node_modules", "typescript", "bin", "tsc"),
      "--ignoreConfig",
      "--strict",
      "--noEmit",
      ...files,
    );
    expect(stdout).to.match(/^wrong\.ts.*'round' does not exist[^\n]*\n$/);
    allowCustomModules();
    const calm = { ...CALM, mode: "random", f: 1, requests: 8, "delay-ms": 2 } as const;
    for (const file of ["typed.ts", "manual.ts"]) {
      const { violation, stats } = simulate(drawPlan(1, { ...calm, protocol: join(lab.dir, file) }));
      expect([violation, stats.answered > 0], file).to.deep.equal([null, true]);
    }
  });

  it("is refused before a process starts if one of its messages might not fit into a frame", async () => {
    await lab.ok("new", "protocol", "small", "--tolerates", "lies");
    const source = readFileSync(join(lab.dir, "small.js"), "utf8");
    const large = source.replace('    "new-view": {', '    all: { batches: "entry[replicas]" },\n$&');
    writeFileSync(
      join(lab.dir, "large.js"),
      large.replace("records: { ", 'records: { entry: { batch: "batch", again: "inner" }, inner: { batch: "batch" }, '),
    );
    const { code, stderr } = await lab.run("up", "--detach", "--dir", "large", "--protocol", "./large.js", "--f", "5");
    expect([code, existsSync(join(lab.dir, "large", "cluster.json"))]).to.deep.equal([1, false]);
    expect(stderr).to.match(/^error: \.\/large\.js: with 16 replicas, a message "all" can have/m);
  });

  it("can be compared with PBFT", async () => {
    const steps = "steps:\n  - submit: set x 1\n  - kill: primary\n  - submit: get x\n    gives: 1\n";
    writeFileSync(join(lab.dir, "crash.yaml"), `name: crash\nabout: A test.\nprotocols: [pbft, ./mine.js]\n${steps}`);
    expect(await lab.ok("compare", "crash.yaml", "--sim")).to.match(/PBFT +Simple Paxos/);
  });

  it("is rejected if it contains a syntax error", async () => {
    writeFileSync(join(lab.dir, "typo.js"), "export default {\n  start(replica {} };");
    const { code, stderr } = await lab.run("up", "--detach", "--fresh", "--protocol", "./typo.js");
    expect(stderr).to.match(/^error: \.\/typo\.js:2:17: /m);
    expect(code).to.equal(1);
    writeFileSync(join(lab.dir, "empty.js"), "export default {};");
    expect((await lab.run("sim", "run", "--protocol", "./empty.js", "--seeds", "1")).stderr).to.match(
      /empty\.js has no protocol; write:/,
    );
  });
});
