import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadCluster } from "@bft/replica";
import { expect } from "chai";
import { latestCluster } from "../../packages/replica/src/earlier-clusters/earlier-clusters.ts";
import { isAlive, Lab, until } from "../support/lab.ts";
import type { CommandResult } from "../support/warm-program.ts";

/** The output of `bft up --detach --json`. */
interface Up {
  readonly replicas: readonly { readonly id: number; readonly recovers: string | null }[];
  readonly failed: readonly { readonly id: number; readonly why: string }[];
}

describe("bft up", () => {
  let lab: Lab;

  /** A stopped cluster with some data. Most tests damage a copy of it. */
  let made: Lab;
  /** The results of the three commands that tried to create it at the same time. */
  let outcomes: readonly CommandResult[];
  before(async () => {
    made = await Lab.open();
    outcomes = await Promise.all([1, 2, 3].map(() => made.run("up", "--detach")));
    expect(await made.value("set x 1"), JSON.stringify(outcomes)).to.equal("ok");
    await made.down();
  });
  after(() => made.close());
  beforeEach(async () => {
    lab = await Lab.open();
    cpSync(made.cluster, lab.cluster, { recursive: true });
  });
  afterEach(() => lab.close());

  const keyFile = (id: number) => join(lab.cluster, "keys", `replica-${id}.json`);

  it("concurrent bft up commands in the same folder start only one cluster", () => {
    expect(outcomes.map(({ code }) => code).sort(), JSON.stringify(outcomes)).to.deep.equal([0, 1, 1]);
    for (const { stderr } of outcomes.filter(({ code }) => code === 1))
      expect(stderr).to.match(
        /^error: (another command is starting or changing the cluster|the cluster in .* is already running).*bft dashboard\n$/,
      );
  });

  it("one command kills or restarts several replicas, and bft up names the one that brings them back", async () => {
    await lab.up();
    expect(await lab.ok("kill", "3", "1,2")).to.match(/^killed replica 1; .*\nkilled replica 2; .*\nkilled replica 3; .*\n$/);
    const { stderr } = await lab.run("up", "--detach");
    const [, command = ""] = /without replicas 1, 2 and 3; start them with: bft (restart 1,2,3)/.exec(stderr) ?? [];
    expect(await lab.ok(...command.split(" "))).to.match(/^(started replica [123] \(process \d+\)\n){3}$/);
    expect(await lab.value("get x")).to.equal("1");
  });

  it("all members start if somebody has restored a cluster.json from before a change", async () => {
    const file = join(lab.cluster, "cluster.json");
    const old = readFileSync(file);
    const before = await loadCluster(lab.cluster);
    await lab.up();
    await lab.ok("grow");
    await lab.down();
    // The cluster grew in two steps. A replica that is behind can stop between them.
    expect(latestCluster(lab.cluster, before).replicas).to.have.length(7);
    writeFileSync(file, old);
    const { replicas } = JSON.parse(await lab.ok("up", "--detach", "--json")) as Up;
    expect(replicas.map(({ id }) => id)).to.deep.equal([0, 1, 2, 3, 4, 5, 6]);
    expect(await lab.value("get x")).to.equal("1");
  });

  it("if a private key is damaged, the other replicas still start", async () => {
    const intact = readFileSync(keyFile(3));
    writeFileSync(keyFile(3), intact.subarray(0, 40));
    const { code, stdout, stderr } = await lab.run("up", "--detach");
    expect(code, stderr).to.equal(0);
    expect(stdout.match(/^replica \d is up on /gm)).to.have.length(3);
    expect(stderr).to.match(/^replica 3 did not start: it needs its private key, but .*replica-3\.json/m);
    expect(stderr).to.match(
      /^3 of 4 replicas are up after .*, which is enough to serve; restart replica 3 with: bft restart 3;/m,
    );
    expect(await lab.value("get x")).to.equal("1");

    const again = await lab.run("restart", "3");
    expect(again.code).to.equal(1);
    expect(again.stderr).to.match(/^error: replica 3 did not start: it needs its private key/);
    writeFileSync(keyFile(3), intact);
    await lab.restart(3);
    await lab.converge([0, 1, 2, 3], (await lab.submit("set x 2")).seq);
  });

  it("if too few replicas start, bft up reports that there is no quorum", async () => {
    rmSync(keyFile(0));
    writeFileSync(keyFile(2), readFileSync(keyFile(1)));
    const { code, stdout, stderr } = await lab.run("up", "--detach", "--json");
    expect(code).to.equal(1);
    const { replicas, failed } = JSON.parse(stdout) as Up;
    expect(replicas.map(({ id }) => id)).to.deep.equal([1, 3]);
    expect(failed.map(({ id }) => id)).to.deep.equal([0, 2]);
    expect(failed[1]?.why, "it has the key of another replica").to.match(
      /^replica 2 did not start: .*does not contain the key that cluster\.json lists/,
    );
    expect(stderr).to.match(
      /^no quorum: 2 of 4 replicas can vote, and 3 are needed; restart replicas 0 and 2 with: bft restart 0,2;/m,
    );
    expect((await lab.status(3)).id).to.equal(3);
  });

  it("if no replica starts, bft up fails and leaves no processes running", async () => {
    for (const id of [0, 1, 2, 3]) rmSync(keyFile(id));
    const { code, stderr } = await lab.run("up", "--detach");
    expect(code).to.equal(1);
    expect(stderr.trim().split("\n").at(-1)).to.match(/^error: no replica could start; replica \d did not start: .*private key/);
    expect(lab.pids().filter(isAlive)).to.deep.equal([]);
  });

  it("if one replica does not start, bft up keeps running in the foreground", async () => {
    rmSync(keyFile(1));
    const up = lab.spawn("up");
    let output = "";
    for (const stream of [up.stdout, up.stderr]) stream?.on("data", (chunk: Buffer) => (output += chunk.toString()));
    await until("the verdict is printed", () => /SERVES with 3 of 4: replica 1 down/.test(output));
    expect(output).to.match(/^replica 1 did not start: /m);
    expect(await lab.value("get x")).to.equal("1");
  });
});
