import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { linkProgram } from "../support/linked-program.js";
import { inProject } from "../support/project.js";
import { followTutorial } from "../support/tutorial.js";

const FINDINGS = "bft-test/mine.ts/findings";
const FORK = "fork-d7c123d1.txt";
const STALL = "stall-f19c9da6.txt";

/** What a search finds depends on the host's speed. So the tests replay the runs to which the pages link. */
function keepOnly(name: string): string {
  return `rm -rf ${FINDINGS} && mkdir -p ${FINDINGS} && cp "${inProject("docs", "examples", "findings", name)}" ${FINDINGS}`;
}

function exampleOf(page: string): string {
  return readFileSync(inProject("docs", page), "utf8").replace(/^## Reference.*/ms, "");
}

describe("the pages about findings @long", () => {
  let dir: string;

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), "bft-findings-"));
  });
  afterEach(() => rm(dir, { recursive: true, force: true }));

  const follow = (page: string) => followTutorial(page, linkProgram(dir));

  it("the stories of a fork and of a stall quote the wrong lines", () => {
    const search = "bft test ./mine.ts --seed 1 --jobs 1";
    const replay = (name: string) => `${keepOnly(name)}\nbft test ./mine.ts --replay-only`;
    const page = exampleOf("stories.md").replace(search, replay(FORK)).replace(search, replay(STALL));
    expect(follow(page).at(-1)).to.include("--replay-only");
  });

  it("a repair makes the finding stale, and the written transcript fails only with the bug", () => {
    const planting = exampleOf("stories.md").replace(/^bft test .*/ms, `${keepOnly(FORK)}\n\`\`\`\n`);
    const page = exampleOf("transcripts.md").replace(/^bft test \.\/mine\.ts$/m, "$& --budget 3s --jobs 1");
    expect(follow(planting + page).at(-1)).to.include("wrong-polka.txt --protocol ./buggy.ts");
  });
});
