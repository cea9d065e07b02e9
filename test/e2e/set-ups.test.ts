import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

function litter(folder: string): void {
  const entries = readdirSync(folder, { withFileTypes: true });
  for (const entry of entries) if (entry.isDirectory()) litter(join(folder, entry.name));
  const doubles = entries.flatMap(({ name }) => (name.startsWith(".") ? [] : `._${name}`));
  for (const name of [".DS_Store", "Thumbs.db", "desktop.ini", ...doubles]) writeFileSync(join(folder, name), "\0\0\0\u0001Bud1");
}

describe("bft on other people's computers", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  it("the litter of file managers, in every folder, disturbs no command", async () => {
    await lab.up();
    await lab.submit("set x 1");
    await lab.ok("replace", "primary");
    await lab.down();
    litter(lab.dir);
    const { code, stderr } = await lab.run("up", "--detach", "--fresh", "--protocol", "raft");
    expect(code, stderr).to.equal(0);
    expect(stderr).not.to.contain("has kept");
    expect((await lab.run("up", "--detach")).stderr).to.contain("is already running; watch it");
    await lab.down();
    await lab.ok("up", "--detach", "--fresh");
    await lab.submit("set x 2");
    await lab.ok("replace", "3");
    expect(await lab.value("get x")).to.equal("2");
    await lab.ok("check");
    await lab.ok("evidence");
  });

  it("under Yarn's Plug'n'Play, bft up names the setting that it needs, and writes nothing", async () => {
    writeFileSync(join(lab.dir, "pnp.cjs"), 'process.versions.pnp = "3";');
    lab.reusesProcesses = false;
    lab.env["NODE_OPTIONS"] = "--require ./pnp.cjs";
    expect((await lab.run("up", "--detach")).stderr).to.contain("nodeLinker: node-modules");
    expect(readdirSync(lab.dir)).not.to.include(".bft");
  });

  it("bft new takes the ending that it would give the file", async () => {
    await lab.ok("new", "service", "s.js");
    await lab.ok("new", "scenario", "s.yaml");
    expect(readdirSync(lab.dir)).to.include.members(["s.js", "s.yaml"]);
    expect((await lab.run("new", "scenario", "t.js")).code).to.equal(2);
  });

  it("bft test refuses a folder that can't be made, and an unknown checker, before it searches", async () => {
    await lab.ok("new", "protocol", "mine");
    expect((await lab.run("test", "./mine.js", "--work", "1", "--folder", "/proc/nowhere")).stderr).to.contain("/proc/nowhere");
    const { code, stderr } = await lab.run("test", "./mine.js", "--without", "nothing");
    expect(stderr).to.match(/^error: .* has no checker "nothing"/);
    expect(code).to.equal(2);
  });
});
