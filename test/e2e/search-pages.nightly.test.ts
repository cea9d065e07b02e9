import { cpSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PageName } from "@bft/basics/manual";
import { expect } from "chai";
import { linkProgram } from "../support/linked-program.ts";
import { inManual, inProject } from "../support/project.ts";
import { followTutorial, withWork } from "../support/tutorial.ts";

const PBFT_FORK = `A fork at sequence number 1: replica 1 executed "set x a", but replica 2 executed "set x b".
PBFT, sequence number 1: 3 replicas, a quorum is 2. Replica 0 lies.

        liar 0           replica 1   replica 2
view 0  proposes a to 1
        proposes b to 2
                         votes a     votes b
                         hears 1     hears 2
        commits a to 1   commits a   commits b
        commits b to 2   hears 0,1   hears 0,2
                         EXECUTES a
                                     EXECUTES b`;

const PBFT_PASS = `no violation found in …
  tried      283 states of the exhaustive search, and liveness from 22 of them
  depth      exhaustive only for the safety of the first sequence number within 1 view, …
  next       --views 2 tries everything within 2 views; not tried here: later views, …`;

/** Rows of a summary without their texts. */
const labelsOf = (rows: string) => [...rows.matchAll(/^ {2}\S+(?: \S+)?/gm)].map(([label]) => `${label} …`).join("\n");

/** The example of a page, with short budgets, and without the lines that depend on them. */
function exampleOf(page: PageName): string {
  return withWork(readFileSync(inManual(page), "utf8"), 2)
    .replace(/^## (?:Reference|Simulate random faults).*/ms, "")
    .replace(/^```yaml\n.*?\n```$/gms, "")
    .replace(/^passed: .*/gm, "$&…")
    .replace(/^ {2}searched .*?(?=\n```)/ms, labelsOf)
    .replace(/^ {2}depth +samples .*\n.*/m, "  depth …");
}

describe("the pages about the search", function () {
  this.timeout(1_200_000);
  let dir: string;

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), "bft-search-pages-"));
  });
  afterEach(() => rm(dir, { recursive: true, force: true }));

  it("findings fail the test, are marked as known, and are stale after the repair", () => {
    // What a search finds depends on the host's speed, so this replays the runs that the page shows.
    cpSync(inProject("test", "e2e", "ibft-seal"), join(dir, "bft-test", "mine.ts", "findings"), { recursive: true });
    const page = exampleOf("test")
      .replace(/^bft test \.\/mine\.ts(?= +#)/m, "$& --replay-only")
      .replaceAll("--work 2 --seed 7", "--work 6 --seed 7")
      .replace("--budget 100ms", "$& --jobs 1");
    expect(followTutorial(page, linkProgram(dir)).at(-1)).to.equal("bft test merge ./mine.ts");
  });

  it("quorums of 2f+1 are safe within two views of four replicas, and fork with five", () => {
    const page = exampleOf("explore").replace("bft test ./mine.ts --replicas 4", "$& --work 1 --seed 1 --no-fail-if-short");
    // On a busy host, the default budget ends before the exhaustive search does.
    const patient = page.replace("--replicas 4 --views 2", "$& --budget 30m");
    expect(followTutorial(patient, linkProgram(dir)).at(-1)).to.include("--views 3");
  });

  it("as in the examples of --help, PBFT's first view forks with three replicas, and not with four", () => {
    const explore = (rest: string, output: string) =>
      ["```sh", `bft sim explore --views 1 ${rest}`, "```", "```text", output, "```", ""].join("\n");
    const page = explore("--replicas 3 # exits with 1", PBFT_FORK) + explore("", PBFT_PASS);
    expect(followTutorial(page, linkProgram(dir))).to.have.length(2);
  });
});
