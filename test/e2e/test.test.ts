import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { VerdictJson } from "@bft/testing/report/json";
import { expect } from "chai";
import { finished, Lab, until } from "../support/lab.ts";
import { scaled } from "../support/profile.ts";
import { inProject } from "../support/project.ts";

/** Changes to Tendermint. A stall has one id without lies, and one with. Users keep ids, so they must not change. */
const NO_PREVOTE_TIMER = {
  ids: ["stall-132e03fa", "stall-77d4f1a9"],
  from: 'hasQuorum("prevote") && isOver("prevote")',
  to: "false",
};
const ONE_PROPOSE_TIMER = {
  ids: ["stall-b5cace8b", "stall-f19c9da6"],
  from: 'isOver("propose", 11)',
  to: 'round === 0 && isOver("propose", 11)',
};
const ANY_DECISION = { ids: ["fork-b5eef151"], from: " && message.commit.digest === batch.digest", to: "" };

describe("bft test", function () {
  this.timeout(600_000);
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  const inFolder = (...parts: readonly string[]) => join(lab.dir, "bft-test", ...parts);

  async function verdictOf(code: number, ...args: readonly string[]): Promise<VerdictJson> {
    const result = await finished(lab.spawn("test", ...args, "--json"));
    expect(result.code, result.stdout + result.stderr).to.equal(code);
    return JSON.parse(result.stdout);
  }

  function plant(...mistakes: readonly (typeof ANY_DECISION)[]): void {
    const source = readFileSync(inProject("packages", "core", "src", "protocols", "one-file", "tendermint.ts"), "utf8");
    for (const { from } of mistakes) expect(source).to.include(from);
    writeFileSync(
      join(lab.dir, "mine.ts"),
      mistakes.reduce((text, { from, to }) => text.replace(from, to), source),
    );
  }

  it("finds stalls and a fork in one run, and fails until each is known or repaired", async () => {
    const mistakes = scaled([ONE_PROPOSE_TIMER, ANY_DECISION], [NO_PREVOTE_TIMER, ONE_PROPOSE_TIMER, ANY_DECISION]);
    plant(...mistakes);
    const search = lab.spawn("test", "./mine.ts", "--work", "480", "--jobs", "1", "--seed", "1", "--f", "1");
    const ended = finished(search);
    const isSaved = ({ ids }: typeof ANY_DECISION) => ids.some((id) => existsSync(inFolder("mine.ts", "findings", `${id}.txt`)));
    while (!mistakes.every(isSaved) && search.exitCode === null) await setTimeout(100);
    search.kill("SIGKILL");
    await ended;

    const replay = (code: number) => verdictOf(code, "./mine.ts", "--replay-only");
    const { findings } = await replay(1);
    for (const { ids } of mistakes) expect(findings.map(({ id }) => id)).to.include.oneOf(ids);
    const stalls = findings.filter(({ harm }) => harm === "stall");
    writeFileSync(inFolder("mine.ts", "known.txt"), stalls.map(({ id }) => `${id} a timer is missing\n`).join(""));
    expect((await replay(1)).findings.filter(({ known }) => known === null).map(({ id }) => id)).to.include.members(
      ANY_DECISION.ids,
    );

    plant();
    const repaired = await verdictOf(0, "./mine.ts", "--work", "1", "--seed", "1", "--jobs", "2", "--no-fail-if-short");
    expect(repaired.absent.map(({ id }) => id)).to.have.members(stalls.map(({ id }) => id));
    expect(repaired.replays).to.have.length(findings.length);
  });

  it("lists a broken invariant with its values, and passes once it is known", async () => {
    const unlocked = "unlocked: (all) => all.every(({ memory }) => memory.lockedRound < 0)";
    plant({ ids: [], from: '  tolerates: "lies",', to: `  tolerates: "lies",\n  invariants: { ${unlocked} },` });
    const test = ["./mine.ts", "--folder", "invariants"];
    const search = lab.spawn("test", ...test, "--work", "480", "--jobs", "1", "--seed", "1");
    const ended = finished(search);
    const kept = join(lab.dir, "invariants", "findings");
    const isSaved = () => existsSync(kept) && readdirSync(kept).some((name) => name.endsWith(".txt"));
    while (!isSaved() && search.exitCode === null) await setTimeout(100);
    search.kill("SIGKILL");
    await ended;
    const { findings } = await verdictOf(1, ...test, "--replay-only");
    expect(findings[0]?.what).to.match(/invariant unlocked is broken.*lockedRound = \d/);
    writeFileSync(join(lab.dir, "invariants", "known.txt"), findings.map(({ id }) => `${id} locks are fine\n`).join(""));
    await verdictOf(0, ...test, "--replay-only");
  });

  it("passes for a correct DAG, but not while a killed shard is missing", async () => {
    const shard = (index: number, budget: string) => [
      "bullshark",
      "--seed",
      "1",
      "--jobs",
      "1",
      "--budget",
      budget,
      "--shard",
      `${index}/2`,
    ];
    for (const index of [1, 2]) expect((await verdictOf(0, ...shard(index, "200ms"))).notTried).to.include("slow links");
    const killed = lab.spawn("test", ...shard(2, "5m"));
    await until("the shard has begun", () => !existsSync(inFolder("bullshark", "shards", "2-of-2.json")));
    killed.kill("SIGKILL");
    await finished(killed);
    expect((await verdictOf(2, "merge", "bullshark", "--no-fail-if-short")).obstacles).to.deep.equal([
      "shard 2 is missing (no report); run it again",
    ]);
    await verdictOf(0, ...shard(2, "200ms"));
    expect((await verdictOf(0, "merge", "bullshark", "--no-fail-if-short")).shards).to.deep.equal({
      of: 2,
      done: [1, 2],
      missing: [],
    });
  });

  it("exits with 2 if it can't load the protocol, and says so in JUnit XML", async () => {
    await verdictOf(2, "./absent.ts", "--junit", "reports/bft.xml");
    expect(readFileSync(join(lab.dir, "reports", "bft.xml"), "utf8")).to.match(/<error message="[^"]*absent\.ts/);
  });
});
