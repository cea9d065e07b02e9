import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect } from "chai";
import { finished, Lab } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

describe("npm test", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  function npmIn(folder: string, ...args: string[]) {
    const env = { ...process.env, TMPDIR: lab.dir, UPDATE_SNAPSHOTS: "", BFT_TEST_SEED: "", BFT_TEST_PROFILE: "" };
    return finished(spawn("npm", ["--silent", ...args], { cwd: inProject(folder), env }));
  }

  it("runs a package's own tests in its folder, prints no titles, and names the command for the long tests", async () => {
    const { stdout, stderr } = await npmIn("packages/basics", "test");
    expect(stdout).to.match(/^[1-9]\d{0,2} passed, 0 failed\n$/);
    expect(stderr).to.match(/: npm test -- --long$/m);
  });

  it("keeps only the folders of failed tests, and prints the command that repeats a nightly failure", async () => {
    const file = "test/support/failing-test.ts";
    const { code, stdout, stderr } = await npmIn(".", "run", "test:nightly", "--", file, `--spec=${file}`);
    expect(code).to.equal(1);
    expect(stdout).to.match(/\n1 passed, 2 failed\n$/);
    const seed = /^seed: (\d+)$/m.exec(stderr)?.[1];
    expect(stderr).to.contain(`BFT_TEST_SEED=${seed} npm run test:nightly -- ${file}`);
    const kept = readdirSync(lab.dir).filter((name) => name.startsWith("bft-e2e-"));
    expect(kept.flatMap((name) => readdirSync(join(lab.dir, name)))).to.have.members(["failed", "failed hook"]);
    for (const name of kept) expect(stderr).to.contain(name);
  });

  it("fails a test whose cluster starts without one of its replicas", async () => {
    const { replicas } = await lab.create({ protocol: "raft" });
    const squatter = createServer((socket) => socket.destroy()).listen(replicas[2]?.port, "127.0.0.1");
    await once(squatter, "listening");
    const outcome = await lab.ok("up", "--detach").catch(String);
    squatter.close();
    expect(outcome).to.match(/^AssertionError: bft up --detach \(exit code 0\)/);
  });
});
