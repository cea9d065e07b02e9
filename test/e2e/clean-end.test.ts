import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { freePorts } from "../../packages/replica/src/ports.ts";
import { isAlive, Lab, until } from "../support/lab.ts";

describe("stopping a cluster", () => {
  let lab: Lab;

  /** Each test starts this cluster of three replicas again. */
  before(async () => {
    lab = await Lab.open();
    await lab.create({ protocol: "raft" });
  });
  after(() => lab.close());

  /** Runs `bft up` in the foreground, without a terminal, and waits until all replicas are up. */
  async function upInForeground() {
    const up = lab.spawn("up");
    let output = "";
    up.stdout?.on("data", (chunk: Buffer) => {
      output += chunk.toString();
    });
    const ended = new Promise<number | null>((resolve) => up.on("close", resolve));
    await until("three replicas are up", () => (output.match(/replica \d is up on .*\n/g) ?? []).length === 3);
    const pids = lab.pids();
    expect(pids).to.have.length(3);
    return { up, ended, pids };
  }

  it("after bft down, bft up restarts the cluster without data loss", async () => {
    const first = await upInForeground();
    await lab.submit("set kept yes");
    await lab.ok("down");
    expect(first.pids.filter(isAlive)).to.deep.equal([]);
    rmSync(join(lab.cluster, "replica-2"), { recursive: true });
    const stdout = await lab.ok("up", "--detach");
    expect(await first.ended).to.equal(0);
    expect(stdout, "it names a replica that lost its log").to.match(
      /^replica 2 is up on .*; it has to recover: its record.json is missing or damaged/m,
    );
    expect(await lab.value("get kept")).to.equal("yes");
    const pids = lab.pids();
    await lab.ok("down");
    expect(pids.filter(isAlive)).to.deep.equal([]);
  });

  it("commands for a copy of the folder do not affect the original cluster", async () => {
    await lab.up();
    const copy = join(lab.dir, "copy");
    execFileSync("cp", ["-a", lab.cluster, copy]);
    const pids = lab.pids();
    expect(await lab.ok("down", "--dir", copy)).to.match(/^the cluster in .*copy is not running/);
    expect((await lab.run("kill", "0", "--dir", copy)).stderr).to.match(/^error: the cluster in .*copy is not running/);
    expect(pids.filter(isAlive)).to.deep.equal(pids);
    // Two replicas with the same key could vote for different values.
    await lab.kill(1);
    const [port] = await freePorts(3);
    for (const command of [
      ["up", "--detach", "--port", `${port}`],
      ["up", "--detach"],
      ["restart", "1"],
    ])
      expect((await lab.run(...command, "--dir", copy)).stderr).to.match(
        /^error: .*copy is a copy of a cluster that is running/m,
      );
    await lab.restart(1);
    await lab.submit("set kept yes");
    await lab.down();
  });

  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    it(`all replicas exit if bft up receives ${signal}`, async () => {
      const { up, ended, pids } = await upInForeground();
      up.kill(signal);
      await ended;
      expect(pids.filter(isAlive)).to.deep.equal([]);
    });
  }

  it("all replicas exit if bft up is killed", async () => {
    const { up, ended } = await upInForeground();
    await lab.kill(2);
    await lab.restart(2);
    const pids = lab.pids();
    expect(pids).to.have.length(3);
    up.kill("SIGKILL");
    await ended;
    await until("all replicas have ended", () => pids.every((pid) => !isAlive(pid)));
  });

  it("all replicas exit if their folder is deleted, but not while it stays", async () => {
    await lab.up();
    const pids = lab.pids();
    const uptimeMs = async () => (await lab.status(0)).uptimeMs;
    const before = await uptimeMs();
    await until("replica 0 has looked for its folder", async () => (await uptimeMs()) > before + 2_500);
    expect(pids.filter(isAlive)).to.deep.equal(pids);
    rmSync(lab.cluster, { recursive: true, maxRetries: 10 });
    await until("all replicas have ended", () => pids.every((pid) => !isAlive(pid)));
  });
});
