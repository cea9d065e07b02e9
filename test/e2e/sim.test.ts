import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { finished, Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

interface Summary {
  readonly done: number;
  readonly totals: { readonly lies: number; readonly delivered: number };
  readonly violations: readonly {
    readonly seed: number;
    readonly violation: { readonly checker: string; readonly what: string };
    readonly replay: string;
    readonly shrink: string;
    readonly transcript: string;
  }[];
}

/** One more liar than four replicas tolerate. */
const TOO_MANY = ["--f", "1", "--liars", "2", "--behaviour", "collude", "--set", "replicas=4"] as const;

const DIGEST = /[0-9a-f]{8}…/;

describe("bft sim", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  const inLab = (file: string) => join(lab.dir, file);
  const latest = (file: string) => inLab(join(".bft-sim", "latest", file));
  /** Runs a whole command line, such as `bft sim replay --seed 1`. */
  const typed = (command: string) => lab.run(...command.split(" ").slice(1));

  async function summaryOf(...args: readonly string[]): Promise<{ readonly code: number | null; readonly summary: Summary }> {
    const { code, stdout, stderr } = await lab.run("sim", "run", "--json", ...args);
    expect(stderr).to.equal("");
    return { code, summary: JSON.parse(stdout) as Summary };
  }

  /** The first seed at which two liars cause a violation. The search runs only once. */
  let foundOnce: Promise<Summary["violations"][number]> | null = null;
  function firstViolation(): Promise<Summary["violations"][number]> {
    foundOnce ??= summaryOf("--seeds", "200", "--jobs", "1", "--set", "size=full", ...TOO_MANY).then(({ code, summary }) => {
      expect(code).to.equal(1);
      const found = summary.violations[0];
      if (found === undefined) expect.fail("no violation");
      expect(found.seed).to.equal(summary.done);
      return found;
    });
    return foundOnce;
  }

  it("bft sim run finds no violation with at most f liars", async () => {
    const seeds = ["--seeds", "2", "--from", "7", "--f", "1", "--set", "size=full"];
    const { code, stdout, stderr } = await lab.run("sim", "run", ...seeds, "--jobs", "1");
    // On a slow machine, the command also logs its progress.
    const warnings = stderr.replace(/^\d of 2 seeds · no violation · .*\n/gm, "");
    expect({ code, warnings }, stdout).to.deep.equal({ code: 0, warnings: "" });
    expect(stdout).to.match(/^no violation in seeds 7 to 8\n/);
    const summary = JSON.parse(readFileSync(latest("summary.json"), "utf8")) as Summary;
    expect(summary.done).to.equal(2);
    expect(summary.totals.delivered).to.be.greaterThan(1000);
    expect(summary.totals.lies).to.be.greaterThan(0);
    expect((await summaryOf(...seeds, "--jobs", "2")).summary.totals).to.deep.equal(summary.totals);
  });

  it("if no replica tells the requested lie, the verdict is unknown", async () => {
    const asked = ["--protocol", "raft", "--f", "1", "--behaviour", "equivocate"];
    const run = await lab.run("sim", "run", ...asked, "--seeds", "3", "--jobs", "1");
    expect(run.code, run.stdout).to.equal(2);
    expect(run.stdout).to.match(/^unknown: in seeds 1 to 3, no replica told the lie equivocate; add a liar with: --liars 1$/m);
    const replay = await lab.run("sim", "replay", "--seed", "1", ...asked, "--out", "trace.txt");
    expect(replay.code, replay.stdout).to.equal(2);
    expect(replay.stdout).to.match(/^verdict: unknown: no replica told the lie equivocate/);
  });

  it("bft sim replay always produces the same output for the same seed", async () => {
    const first = await lab.run("sim", "replay", "--seed", "9", "--events");
    expect(first.code, first.stderr).to.equal(0);
    const lines = first.stdout.trimEnd().split("\n");
    expect(lines.length).to.be.greaterThan(100);
    expect(lines.at(-2)).to.equal("verdict: holds");
    const { stdout } = await lab.run("sim", "replay", "--seed", "9", "--out", "trace.txt");
    expect(`${readFileSync(inLab("trace.txt"), "utf8")}${stdout}`).to.equal(first.stdout);
    const json = await lab.run("sim", "replay", "--seed", "9", "--json");
    const events = json.stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as { kind: string });
    expect(events.length).to.equal(lines.length - 1);
    expect(events.at(-1)).to.deep.include({ kind: "verdict", violated: null, violation: null });
  });

  it("bft sim replay prints only a few lines if the run holds", async () => {
    const { stdout } = await lab.run("sim", "replay", "--seed", "9");
    expect(stdout).to.match(/^verdict: holds\n.*\nadd --events to see all \S+ events\n$/);
  });

  it("bft sim replay counts a transcript that no longer applies on its own, and passes only with --no-strict", async () => {
    const text = readFileSync(inProject("packages", "sim", "test", "scenarios", "the-primary-crashes.txt"), "utf8");
    const line = text.split("\n").indexOf("script:") + 2;
    mkdirSync(inLab("kept"));
    writeFileSync(inLab("kept/a.txt"), text);
    writeFileSync(inLab("kept/b.txt"), text.replace("script:\n", "$&0 ms  fire 0's timer lunch\n"));
    const why = `no longer applies from line ${line} on: this timer is not running`;
    const stdout = `kept/a.txt: holds\nkept/b.txt: ${why}\n1 of 2 transcripts passed, 1 no longer applies\n`;
    expect(await lab.run("sim", "replay", "kept", "--no-strict")).to.include({ code: 0, stdout });
    const strict = await lab.run("sim", "replay", "kept", "--json");
    const [first, second] = strict.stdout.split("\n", 2).map((each) => JSON.parse(each));
    expect(first).to.include({ outcome: "passed", stale: null });
    expect(second).to.deep.include({ outcome: "stale", violated: null, stale: { line, reason: "this timer is not running" } });
    expect(second.counts).to.deep.equal({ passed: 1, failed: 0, stale: 1 });
    const single = await lab.run("sim", "replay", "kept/b.txt", "--strict");
    expect(single.stdout).to.include(`verdict: ${why}\n`);
    mkdirSync(inLab("empty"));
    const empty = await lab.run("sim", "replay", "empty");
    expect([strict.code, single.code, empty.code]).to.deep.equal([2, 2, 2]);
  });

  it("a violation found by bft sim run can be replayed and shrunk", async () => {
    const found = await firstViolation();
    const replayed = await typed(found.replay);
    expect(replayed.code).to.equal(1);
    expect(replayed.stdout).to.include(`verdict: ${found.violation.checker} violated`);
    // Below a story, the verdict has the story's names in place of digests. A fork is told by the headline instead.
    const parts = found.violation.checker === "agreement" ? ["A fork at sequence number"] : found.violation.what.split(DIGEST);
    for (const part of parts) expect(replayed.stdout).to.include(part);
    expect(replayed.stdout).to.not.match(DIGEST);
    expect(replayed.stdout).to.match(/^PBFT, sequence number \d+: \d+ replicas/m);
    expect(replayed.stdout.trimEnd().split("\n").length).to.be.at.most(40);
    const fromFile = await lab.run("sim", "replay", found.transcript);
    expect(fromFile).to.deep.equal(replayed);

    const shrunk = await typed(`${found.shrink} --json`);
    expect(shrunk.code, shrunk.stderr).to.equal(0);
    const { file, plan, minimal, violated } = JSON.parse(shrunk.stdout) as {
      file: string;
      plan: { actions: unknown[]; liars: unknown[]; replicas: number };
      minimal: boolean;
      violated: string;
    };
    expect(violated).to.be.oneOf([found.violation.checker, "agreement"]);
    expect(minimal).to.equal(true);
    expect(plan.actions).to.have.length.of.at.most(5);
    expect(plan).to.include({ replicas: 4 });
    const text = readFileSync(inLab(file), "utf8");
    expect(text)
      .to.match(/^purpose: .*\(shrunk from seed \d+\)$/m)
      .and.to.match(new RegExp(`^expect: ${violated} violated$`, "m"));
    const again = await lab.run("sim", "replay", file);
    expect({ code: again.code, stderr: again.stderr }).to.deep.equal({ code: 1, stderr: "" });

    writeFileSync(inLab("other.txt"), text.replace(/^expect: .*$/m, "expect: holds"));
    const other = await lab.run("sim", "replay", "other.txt");
    expect(other.stderr).to.match(/the verdict is ".* violated" .*, but the transcript expects "holds"/);
  });

  it("bft sim shrink rejects a seed that causes no violation", async () => {
    const { code, stderr } = await lab.run("sim", "shrink", "--seed", "9");
    expect(code).to.equal(1);
    expect(stderr).to.match(/^error: seed 9 has no violation, so there is nothing to shrink; find one with: bft sim run\n$/);
  });

  it("after Ctrl-C, bft sim run writes a summary of the seeds that it has tested", async () => {
    const child = lab.spawn("sim", "run", "--seeds", "1000000", "--jobs", "1", "--json", "--out", "interrupted");
    const ended = finished(child);
    // The command installs its signal handlers before it creates the folder.
    await until("the folder exists", () => existsSync(inLab("interrupted/latest")));
    child.kill("SIGINT");
    const { code, stdout } = await ended;
    expect(code).to.equal(130);
    const summary = JSON.parse(stdout) as Summary & { readonly interrupted: boolean };
    expect(summary.interrupted).to.equal(true);
    expect(summary.done).to.be.lessThan(1_000_000);
    expect(JSON.parse(readFileSync(inLab("interrupted/latest/summary.json"), "utf8"))).to.deep.equal(summary);
  });

  it("after Ctrl-C, bft sim shrink writes the smallest transcript found so far", async () => {
    const { transcript, seed } = await firstViolation();
    const child = lab.spawn("sim", "shrink", transcript, "--out", "shrinking");
    // The command installs its signal handlers before it prints what it shrinks.
    child.stderr?.once("data", () => child.kill("SIGINT"));
    expect((await finished(child)).code).to.equal(130);
    expect((await lab.run("sim", "replay", `shrinking/latest/shrunk-${seed}.txt`)).code).to.equal(1);
  });

  const mistakes: readonly (readonly [args: string, says: RegExp])[] = [
    ["run --f 9", /f must be an integer from 0 to 5, got "9"/],
    ["run --seeds none", /--seeds must be a whole number/],
    ["replay", /name a seed, such as --seed 7, or the file of a transcript/],
    ["replay trace.txt", /trace.txt, line 1: .* is not a setting/],
    ["shrink --seed x", /--seed must be a whole number/],
  ];
  for (const [args, says] of mistakes) {
    it(`explains the mistake in \`bft sim ${args}\``, async () => {
      writeFileSync(inLab("trace.txt"), "what is this\n");
      const { code, stderr } = await lab.run("sim", ...args.split(" "));
      expect(stderr)
        .to.match(says)
        .and.to.match(/^error: .*\n$/);
      expect(code).to.equal(2);
    });
  }

  it("bft sim run --list describes the options for --set", async () => {
    expect(await lab.ok("sim", "run", "--list")).to.match(/^drop +probability that a message is lost$/m);
  });
});
