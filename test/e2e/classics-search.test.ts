import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { PageName } from "@bft/basics/manual";
import { CLASSIC_NAMES } from "@bft/core/classics";
import { MISTAKES } from "@bft/testing/mutants/usual-mistakes";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { inManual, inProject } from "../support/project.ts";

describe("the commands that search a classic", () => {
  let lab: Lab;
  const read = (file: string) => readFileSync(join(lab.dir, file), "utf8");
  const write = (file: string, text: string) => writeFileSync(join(lab.dir, file), text);
  const manual = (page: PageName) => readFileSync(inManual(page), "utf8");
  const example = /```ts\n(import type.*?)```/s.exec(manual("single-shot"))?.[1] ?? "";

  async function json(...args: readonly string[]) {
    const { code, stdout } = await lab.run(...args, "--json");
    // A replay first prints its events.
    return { code, ...JSON.parse(stdout.trim().split("\n").at(-1) ?? "") };
  }

  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  it("copy templates of under 60 lines, which fit the public types like the manual's example", async () => {
    for (const name of CLASSIC_NAMES) {
      await lab.ok("new", "protocol", `${name}.ts`, "--like", name);
      expect(read(`${name}.ts`).split("\n").length).to.be.below(60);
    }
    write("example.ts", example);
    write("wrong.ts", example.replace('kind: "vote"', 'kind: "vot"'));
    const files = [...CLASSIC_NAMES, "example", "wrong"].map((name) => `${name}.ts`);
    const { stdout } = await lab.node(
      inProject("node_modules/typescript/bin/tsc"),
      "--ignoreConfig",
      "--strict",
      "--noEmit",
      ...files,
    );
    expect(stdout.match(/^\S+\.ts/gm), stdout).to.eql(["wrong.ts"]);
  });

  it("find a round too few, keep it, accept it as known, and see its repair", async () => {
    await lab.ok("new", "protocol", "mine", "--like", "dolev-strong");
    const right = read("mine.js");
    write("mine.js", right.replace("=> faults + 1", "=> faults"));
    const { code, findings, classic } = await json("test", "./mine.js", "--junit", "report.xml");
    expect([code, findings.length, classic.holds]).to.eql([1, 1, ["validity", "termination"]]);
    const [{ id, file, story }] = findings;
    expect(story.join("\n")).to.match(/1 \(sig 0\).*agreement is violated: replica 1 outputs/s);
    expect(read("report.xml")).to.include(`name="${id}"><failure message="agreement is violated with 3 replicas and f = 1"`);
    expect((await json("sim", "replay", file)).violation.checker).to.equal("agreement");

    write("bft-test/mine.js/known.txt", `${id} an exercise\n`);
    expect(await lab.ok("test", "./mine.js")).to.include("passed: 0 new findings, 1 known");
    expect(await json("test", "./mine.js", "--replicas", "4", "--f", "1")).to.include({ code: 1 });
    write("mine.js", right);
    expect(await lab.ok("test", "./mine.js")).to.match(/gone +agreement-.*2 passed.*exhaustive for 3 replicas/s);
  });

  it("don't hold an attack on three generals against four, and merge shards", async () => {
    expect(await json("test", "oral-messages", "--replicas", "3")).to.include({ code: 1 });
    for (const shard of ["1/2", "2/2"]) await lab.ok("test", "oral-messages", "--shard", shard);
    const { code, classic, notes } = await json("test", "merge", "oral-messages");
    expect([code, classic.isComplete, classic.replicas]).to.eql([0, true, 4]);
    expect(notes.join()).to.include("not replayed, because of another size");
  });

  it("say in the first line of a pass that it is only a sample", async () => {
    const output = await lab.ok("test", "phase-king", "--f", "3", "--work", "1", "--seed", "1", "--no-fail-if-short");
    expect(output).to.match(/^passed: 0 new findings, 0 known; (not every attack was tried|the search was too short)/m);
  });

  it("claim nothing after a sample, and never termination for Ben-Or", async () => {
    expect((await json("test", "phase-king", "--f", "3", "--work", "1", "--seed", "1")).classic).to.deep.include({
      isComplete: false,
      holds: [],
    });
    const { classic, notTested } = await json("test", "ben-or", "--phases", "1", "--liars", "0", "--budget", "10m");
    expect(classic).to.deep.include({ isComplete: true, phases: 1, holds: ["agreement", "validity"] });
    expect(notTested.join()).to.match(/^termination/);
  });

  it("explore until the first attack, the end, or the budget", async () => {
    const explore = (...args: readonly string[]) => json("sim", "explore", "--protocol", ...args);
    write("majority.ts", example);
    expect(await explore("./majority.ts")).to.nested.include({ code: 1, "violation.checker": "agreement" });
    expect(await explore("./majority.ts", "--without", "agreement")).to.include({ code: 0, complete: true });
    expect(await explore("phase-king", "--f", "3", "--budget", "100ms")).to.include({ code: 2, complete: false });
  });

  it("report a rule that throws at a liar's silence as a finding", async () => {
    write("trusting.ts", example.replace(", value: 1 }).size", " }).get(0).value * 4"));
    const { code, findings, classic } = await json("test", "./trusting.ts");
    expect([code, classic.holds]).to.eql([1, []]);
    expect(findings.find(({ harm }: { harm: string }) => harm === "crash").what).to.include("trusting.ts:16");
  });

  it("refuse a misuse, and flags that don't suit, in one sentence", async () => {
    write("typo.ts", example.replace('kind: "vote"', 'kind: "vot"'));
    write("lost.ts", `let sent = 0;\n${example.replace("send() {", "send() { sent = 9;").replace("ones >", "sent >")}`);
    const REFUSALS = {
      "./typo.ts": /typo.ts: replica.tell: messages has no kind "vot"; did you mean "vote"\? \(.*typo.ts:13/,
      "./lost.ts": /a variable that is lost after each step/,
      "./typo.ts --mutants": /is a single-shot protocol; omit --mutants/,
      "bracha --replicas 3 --f 3": /f must be less than the number of replicas/,
      "bracha --f 1 --liars 2": /use --f 2/,
      "bracha --without liveness": /guarantees agreement, validity and totality/,
      "bracha --crashes 1": /takes no --crashes/,
      "ben-or --f 3": /needs 16 replicas, but the search takes at most 11/,
      "pbft --phases 2": /only for a single-shot protocol/,
      "pbft --replicas 4 --f 1": /omit one of the two flags/,
      "pbft --f 0": /with 1 replica and 1 liar, no correct replica is left/,
      "hotstuff --replicas 2 --liars 3": /use more replicas, or --liars 1/,
      "raft --liars 3": /with 3 replicas and 3 liars/,
      "pbft --replicas 8": /at most 7 replicas/,
    };
    for (const [args, sentence] of Object.entries(REFUSALS)) {
      const { code, stderr } = await lab.run("test", ...args.split(" "));
      expect(stderr, args).to.match(sentence);
      expect(code, args).to.equal(2);
    }
  });

  for (const { name, title, breaks, attack } of matrix(MISTAKES, (_, index) => index % 3 === 0)) {
    it(`teach that ${name} breaks ${breaks}`, async () => {
      expect(await lab.ok("flaws", name)).to.include(attack ? "General 1 hears the same in both runs" : `${breaks} is violated`);
      expect((await json("sim", "replay", `.bft-sim/latest/${name}.txt`)).violation.checker).to.equal(breaks);
      await lab.ok("new", "protocol", name, "--like", name);
      expect(read(`${name}.js`)).to.include(`// Flaw: ${title}.`);
      expect(manual("play")).to.include(`| \`${name}\` | ${title} | ${breaks} |`);
    });
  }

  it("search a lesson and its repair, and write its page", async () => {
    const { code, published, repaired } = await json("flaws", "three-generals", "--page", "lesson.html");
    expect([code, published.classic.replicas, repaired.classic.replicas, repaired.complete]).to.eql([0, 3, 4, true]);
    expect(read("lesson.html")).to.include("validity is violated");
  });
});
