import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PageName } from "@bft/basics/manual";
import { expect } from "chai";
import { linkProgram } from "../support/linked-program.ts";
import { inManual, inProject } from "../support/project.ts";
import { followTutorial } from "../support/tutorial.ts";

const FINDINGS = "bft-test/mine.ts/findings";
const FORK = "fork-d7c123d1.txt";
const STALL = "stall-f19c9da6.txt";

/** What a search finds depends on the host's speed. So the tests replay the runs to which the pages link. */
function keepOnly(name: string): string {
  return `rm -rf ${FINDINGS} && mkdir -p ${FINDINGS} && cp "${inProject("docs", "examples", "findings", name)}" ${FINDINGS}`;
}

function exampleOf(page: PageName): string {
  return readFileSync(inManual(page), "utf8");
}

describe("the pages about findings", () => {
  let dir: string;

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), "bft-findings-"));
  });
  afterEach(() => rm(dir, { recursive: true, force: true }));

  const follow = (page: string) => followTutorial(page, linkProgram(dir));

  it("the stories of a fork and of a stall quote the wrong lines", () => {
    const search = "bft test ./mine.ts --seed 1 --jobs 1";
    const replay = (name: string) => `${keepOnly(name)}\nbft test ./mine.ts --replay-only`;
    const page = exampleOf("stories").replace(search, replay(FORK)).replace(search, replay(STALL));
    expect(follow(page).at(-1)).to.include("--replay-only");
  });

  describe("a replay of their findings", () => {
    const example = (name: string) => inProject("docs", "examples", "findings", name);
    const bft = (...args: string[]) =>
      spawnSync(process.execPath, [inProject("packages", "cli", "bin", "bft.js"), ...args], { cwd: dir, encoding: "utf8" });
    const replay = (path: string, ...flags: string[]) => bft("sim", "replay", path, "--protocol", "./mine.ts", ...flags);
    const plantStall = () => {
      const file = join(dir, "mine.ts");
      writeFileSync(file, readFileSync(file, "utf8").replace("later])) >= quorum", "later])) > quorum"));
    };
    beforeEach(() => void bft("new", "protocol", "mine.ts", "--like", "tendermint"));

    it("names the message that a replica drops", () => {
      expect(replay(example(FORK), "--events").stdout)
        .to.include("drops proposal from replica 2: refused")
        .and.not.include("drops own");
    });

    it("draws a proposal above the vote of the same step", () => {
      plantStall();
      expect(replay(example(STALL)).stdout.match(/(proposes|votes) n\b/g)).to.deep.equal(["proposes n", "votes n", "votes n"]);
    });

    it("doesn't call a stall outdated if liveness is not checked", () => {
      plantStall();
      cpSync(example(STALL), join(dir, FINDINGS, STALL));
      const without = ["--without", "liveness"];
      const runs = [bft("test", "./mine.ts", "--replay-only", ...without), replay(FINDINGS, ...without)];
      for (const { stdout, stderr } of runs)
        expect(stdout + stderr)
          .to.include("1 not judged")
          .and.not.match(/stale|no longer|a fix/);
      expect(runs.map(({ status }) => status)).to.deep.equal([2, 2]);
    });
  });

  it("a repair makes the finding stale, and the written transcripts fail only with the bug", () => {
    const planting = exampleOf("stories").replace(/^bft test .*/ms, `${keepOnly(FORK)}\n\`\`\`\n`);
    const page = exampleOf("write-a-transcript")
      .replace(/^## Settings.*/ms, "")
      .replace(/^bft test \.\/mine\.ts$/m, "$& --work 1 --seed 1 --no-fail-if-short");
    const commands = follow(planting + page);
    expect(commands.join("\n")).to.include("wrong-polka.txt --protocol ./buggy.ts");
    expect(commands.at(-1)).to.include("eager.txt --protocol ./mine.ts");
  });
});
