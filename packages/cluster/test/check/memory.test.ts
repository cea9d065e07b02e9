import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClusterPaths, keepFork, keptFork, keptVerdicts } from "@bft/replica";
import { expect } from "chai";
import { remembering } from "../../src/check/memory.ts";
import { line, violated } from "../../src/check/report.ts";
import { saysMore } from "../../src/model/fork.ts";

const FORK = { seq: 7, replicas: [0, 1], differs: "batch", areCorrect: true, seenAtMs: 1 };
const [FIRST, SECOND] = ["a1", "b2"].map((pair) => pair.repeat(16));

describe("the verdicts of commands that run at the same time", () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-verdicts-"));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  const clusterOf = (clusterId: string, ...earlier: string[]) => ({ dir, config: { clusterId, earlier } });
  const save = (cluster, name: string) => remembering(cluster, [violated(line(name, ""), "wrong")]);
  const names = (cluster) => keptVerdicts(cluster).map(({ name }) => name);

  /** `other` runs after this command has read the file for the last time, and before it replaces the file. */
  function keepForkDuring(other: () => void): void {
    let reads = 0;
    keepFork(clusterOf(FIRST), FORK, (fork, known) => {
      if (++reads === 2) other();
      return saysMore(fork, known);
    });
  }

  it("both stay if a check overtakes a command that saves a fork", () => {
    keepForkDuring(() => save(clusterOf(FIRST), "validity"));
    expect([names(clusterOf(FIRST)), keptFork(clusterOf(FIRST))]).to.deep.equal([["validity"], FORK]);
  });

  it("leave the fork that says more", () => {
    keepForkDuring(() => keepFork(clusterOf(FIRST), { ...FORK, seq: 3 }, saysMore));
    expect(keptFork(clusterOf(FIRST))).to.include({ seq: 3 });
  });

  it("are not cleared by a check that began before they were saved", () => {
    const [cluster, holds] = [clusterOf(FIRST), line("durability", "")];
    remembering(cluster, [violated(holds, "lost", { seq: 5, mightRecover: true })]);
    remembering(cluster, [holds], 0, []);
    expect(names(cluster)).to.deep.equal(["durability"]);
  });

  it("are not erased by a command that began before the members changed, or before bft up --fresh", () => {
    const kept = [clusterOf(SECOND, FIRST), clusterOf(SECOND)].map((present) => {
      const paths = new ClusterPaths(dir);
      rmSync(paths.verdicts, { force: true });
      writeFileSync(paths.config, JSON.stringify(present.config));
      save(present, "validity");
      save(clusterOf(FIRST), "order");
      return names(present);
    });
    expect(kept).to.deep.equal([["validity", "order"], ["validity"]]);
  });
});
