import { existsSync } from "node:fs";
import { expect } from "chai";
import { Lab } from "../support/lab.js";
import { inProject } from "../support/project.js";

/** The oldest version that runs bft, and newer ones. `.ci/setup --nightly` downloads them. */
const VERSIONS = ["20.19.0", "22.24.0", "24.24.0", "26.15.0"];
const nodes = VERSIONS.map((version) => ({ version, program: inProject("build", "node", version, "node") }));

describe("bft with other versions of Node.js", () => {
  let lab: Lab;

  before(async function () {
    if (!nodes.every(({ program }) => existsSync(program))) return this.skip();
    lab = await Lab.open();
  });
  after(() => lab?.close());

  // One cluster is enough, because its replicas can run with different versions.
  it("a cluster works while its replicas move to other versions, one after the other", async () => {
    lab.runtime = nodes[0]?.program ?? "";
    await lab.ok("up", "--detach");
    const newer = nodes.slice(1);
    for (const [index, { version, program }] of newer.entries()) {
      lab.runtime = program;
      const crashed = newer.length - index;
      await lab.kill(crashed);
      expect(await lab.ok("submit", "--quiet", "incr x 1"), version).to.equal(`${index + 1}\n`);
      await lab.ok("restart", String(crashed));
      await lab.ok("check");
    }
  });

  it("replicas with different versions replace a lying primary", async () => {
    await lab.ok("byzantine", "0");
    expect(await lab.ok("submit", "--quiet", "incr x 1")).to.equal(`${nodes.length}\n`);
    await lab.ok("check");
  });

  it("the oldest version finds a fork in a user's protocol, and the newest replays it", async () => {
    async function findingsWith(...flags: readonly string[]) {
      const { code, stdout, stderr } = await lab.run("test", "./mine.ts", "--json", ...flags);
      expect(code, stdout + stderr).to.equal(1);
      return JSON.parse(stdout).findings.map(({ id }: { id: string }) => id);
    }
    lab.runtime = nodes[0]?.program ?? "";
    await lab.ok("new", "protocol", "mine.ts", "--like", "dbft");
    const found = await findingsWith("--work", "2", "--seed", "5");
    expect(found.join()).to.contain("fork-");
    lab.runtime = nodes.at(-1)?.program ?? "";
    expect(await findingsWith("--replay-only")).to.have.members(found);
  });
});
