import { pathToFileURL } from "node:url";
import { expect } from "chai";
import { Lab } from "../support/lab.js";
import { inProject } from "../support/project.js";

interface Node {
  readonly version: string;
  readonly program: string;
}

const { otherNodes } = (await import(pathToFileURL(inProject("scripts", "lib", "node-versions.mjs")).href)) as {
  otherNodes: () => Promise<readonly Node[] | null>;
};

describe("bft with other versions of Node.js @long", () => {
  let nodes: readonly Node[];
  let lab: Lab;

  before(async function () {
    const found = await otherNodes();
    if (found === null) return this.skip();
    nodes = found;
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
