import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "chai";
import { Lab, until } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";
import { checkOf, statusOf } from "./support.ts";

const FILE = inProject("test", "e2e", "nodes", "stand-in.ts");
const PROGRAM = fileURLToPath(new URL("toy-node.ts", import.meta.url));
const SCENARIO = `
name: late
about: A replica dies at a height, and returns without its data.
protocols: [pbft]
steps:
  - { submit: set x 1, as: first, answer: later }
  - kill: 3 --at-height 1
  - restart: 3 --wipe
  - { submit: set x 2, as: second, within: 1m }
  - { wait until: { executed: second, on: all }, within: 1m }
`;

function requireStrace(test: Mocha.Context): void {
  if (process.platform !== "linux" || spawnSync("strace", ["-V"]).status !== 0) test.skip();
}

describe("the flags of bft kill and bft restart", function () {
  this.timeout(300_000);
  let lab: Lab;
  const up = (file = FILE) => lab.ok("up", "--detach", "--node", file, "--app", PROGRAM);
  const refusal = async (...args: string[]) => (await lab.run(...args)).stderr;
  const inReplica = (id: number, ...names: string[]) => join(lab.cluster, `replica-${id}`, ...names);
  const linesWith = (id: number, text: string) => readFileSync(inReplica(id, "node.log"), "utf8").split(text).length - 1;
  const shown = async (id: number) => (await statusOf(lab)).replicas[id];

  async function expectToHold(): Promise<void> {
    const { flaws, text } = await checkOf(lab);
    expect(flaws, text).to.equal("");
  }

  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("kill a node at a height or at a line, and not if that never comes", async () => {
    await up();
    const goal = ((await shown(3))?.height ?? 0) + 4;
    expect(await lab.ok("kill", "3", "--at-height", String(goal))).to.contain("killed replica 3 at height");
    expect(linesWith(3, "has decided")).to.be.at.least(goal);
    await lab.ok("restart", "3");
    const before = linesWith(3, "has decided");
    const said = await lab.ok("kill", "3", "--at-log", "decided block", "--skip", "3");
    expect(Number(/after the line "has decided block (\d+)"/.exec(said)?.[1])).to.be.above(before + 2);
    expect((await shown(3))?.state).to.equal("down");
    const never = ["kill", "2", "--at-log", "no such line", "--within", "100ms"];
    const { code, stderr } = await lab.run(...never);
    expect([code, (await shown(2))?.state]).to.eql([1, "running"]);
    expect(stderr).to.contain('did not print "no such line"');
    expect(JSON.parse(await lab.ok(...never, "--anyway", "--json"))).to.include({ did: "killed", moment: null });
    expect((await shown(2))?.state).to.equal("down");
  });

  it("wipe all but a node's keys, and count it as faulty until it has caught up", async () => {
    await up();
    mkdirSync(join(lab.dir, "outside"));
    const files = [inReplica(3, "node", "keys"), inReplica(3, "node", "data"), join(lab.dir, "outside", "mine")];
    for (const file of files) writeFileSync(file, "");
    symlinkSync(join(lab.dir, "outside"), inReplica(3, "node", "link"));
    expect(await refusal("restart", "3", "--wipe", "--state-sync")).to.contain("--state-sync needs hasSnapshot()");
    await lab.ok("partition", "3");
    await lab.ok("restart", "3", "--wipe", "--no-wait");
    expect(files.map(existsSync)).to.eql([true, false, true]);
    await until("it has no block", async () => (await shown(3))?.height === 0);
    expect(await statusOf(lab)).to.deep.include({ wiped: [3] });
    await lab.ok("heal");
    await expectToHold();
    expect(await statusOf(lab)).to.deep.include({ wiped: [] });
    await lab.ok("kill", "0,1,2");
    expect(await refusal("restart", "3", "--wipe")).to.contain("replica 3 was not wiped, because no other");
  });

  for (const kind of ["node", "replica"])
    it(`refuse to wipe a ${kind} whose folder is a link, before they stop it`, async () => {
      await (kind === "node" ? up() : lab.up());
      const outside = join(lab.dir, "outside");
      renameSync(inReplica(3), outside);
      symlinkSync(outside, inReplica(3));
      const pid = (await shown(3))?.pid;
      expect(await refusal("restart", "3", "--wipe")).to.contain("replica-3 is a link");
      if (kind === "node") expect(await refusal("byzantine", "3")).to.contain("replica-3 is a link");
      expect(await shown(3)).to.include({ pid });
    });

  it("start a wiped node again if it could not reach its peers", async () => {
    const file = `import toy from ${JSON.stringify(FILE)};
      let attempts = 0;
      export default { ...toy, wipe: { keeps: [], retryAfter: /no peer/ },
        setUpWiped() { if (++attempts === 1) throw new Error("not yet"); },
        commands: (...args) => (attempts === 2 ? [{ words: ["sh", "-c", "echo no peer; exit 1"] }] : toy.commands(...args)) };`;
    writeFileSync(join(lab.dir, "mine.js"), file);
    await up("./mine.js");
    expect(await lab.ok("restart", "3", "--wipe")).to.contain("it has caught up");
    expect(linesWith(3, "no peer")).to.equal(1);
    await expectToHold();
  });

  it("give some nodes another program or application, which they keep", async () => {
    await up();
    writeFileSync(join(lab.dir, "newer"), `#!/bin/sh\necho version two\nexec "${process.execPath}" "$@"`, { mode: 0o700 });
    writeFileSync(join(lab.dir, "app.mjs"), `console.log("version two"); await import(${JSON.stringify(PROGRAM)});`);
    const starts = () => [1, 2, 3].map((id) => linesWith(id, "version two"));
    expect(await refusal("restart", "2", "--program", "./missing")).to.contain("is no program that can be run");
    expect((await shown(2))?.state).to.equal("running");
    await lab.ok("restart", "2", "--program", "./newer");
    await lab.ok("restart", "3", "--app", join(lab.dir, "app.mjs"));
    await lab.ok("down");
    await lab.ok("up", "--detach");
    expect(starts()).to.eql([0, 2, 2]);
    expect(await lab.ok("status")).to.match(/replica 2 has the program \S+newer/);
    await lab.ok("restart", "2", "--program", "default");
    expect(starts()).to.eql([0, 2, 2]);
  });

  it("slow the files of a node, but not its sockets, and kill it at a write", async function () {
    requireStrace(this);
    await up();
    expect(await refusal("kill", "3", "--at-write", "next")).to.contain("--at-write needs a slow disk");
    await lab.ok("kill", "3");
    // The node writes this file and renames it, and bft slows only the names that it finds.
    writeFileSync(inReplica(3, "node", "next.json"), "");
    await lab.ok("restart", "3", "--slow-disk", "5ms");
    expect(await lab.ok("status")).to.contain("replica 3 has a slow disk");
    expect(await lab.ok("kill", "3", "--at-write", "next")).to.contain("at a write to next.json");
    expect(readFileSync(inReplica(3, "node-writes.log"), "utf8"))
      .to.match(/ write\(.*next\.json.*DELAYED/)
      .and.not.match(/socket|node\.log/);
    await lab.ok("restart", "3");
    expect(await lab.ok("status")).not.to.contain("slow disk");
  });

  it("wipe and slow our own replicas, but never more than f at once", async function () {
    requireStrace(this);
    await lab.ok("up", "--detach");
    await lab.ok("submit", "set x 1", "--timeout", "45s");
    expect(await refusal("restart", "2", "--program", "./newer")).to.contain("--program works only for nodes");
    await lab.ok("kill", "3", "--at-height", "1");
    expect(await refusal("restart", "2", "--wipe")).to.contain("replica 2 cannot be wiped now");
    expect(await lab.ok("restart", "3", "--wipe", "--slow-disk", "20ms")).to.contain("fetches its state");
    await until("it votes", async () => (await lab.status(3)).machine.abstaining === null);
    expect(readFileSync(inReplica(3, "writes.log"), "utf8"))
      .to.match(/pwrite64\(.*protocol-/)
      .and.contain("DELAYED");
    await lab.ok("pause", "3");
    await lab.ok("resume", "3");
    await lab.ok("check", "--within", "45s");
  });

  it("say what is missing for a slow disk, and for the example of neo-go", async () => {
    lab.reusesProcesses = false;
    lab.env["PATH"] = process.platform === "linux" ? lab.dir : "/bin";
    const example = inProject("docs", "examples", "nodes", "neo-go.mjs");
    expect(await refusal("up", "--detach", "--node", example)).to.contain("put neo-go into the PATH");
    await up();
    expect(await refusal("restart", "3", "--slow-disk", "5ms")).to.match(/a slow disk needs .*strace/);
    expect((await shown(3))?.state).to.equal("running");
  });

  const stages = { nodes: ["--node", FILE, "--app", PROGRAM], "our own replicas": [], "the simulator": ["--sim"] };
  for (const [stage, flags] of Object.entries(stages))
    it(`are steps of a scenario on ${stage}`, async () => {
      writeFileSync(join(lab.dir, "late.yaml"), SCENARIO);
      expect(await lab.ok("scenario", "run", "late.yaml", ...flags)).to.contain("is restarted (--wipe)");
    });

  it("end a simulated scenario if they need processes, or their moment never comes", async () => {
    const messages = { "--at-log x": "--at-log needs real processes", "--at-height 9 --within 1s": "did not reach height 9" };
    for (const [options, message] of Object.entries(messages)) {
      writeFileSync(join(lab.dir, "late.yaml"), SCENARIO.replace("--at-height 1", options));
      const { code, stdout } = await lab.run("scenario", "run", "late.yaml", "--sim");
      expect(stdout).to.contain(message);
      expect(code).to.equal(2);
    }
  });
});
