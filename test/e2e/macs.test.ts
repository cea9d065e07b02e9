import { join } from "node:path";
import { killReplica, startReplica } from "@bft/replica";
import { expect } from "chai";
import { freePorts } from "../../packages/replica/src/ports.ts";
import { Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";
import { OCCASIONS } from "./lies/support/occasions.ts";

describe("bft up --auth macs", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.ok("up", "--detach", "--auth", "macs");
  });
  after(() => lab.close());

  it("replicas agree, and one that was down catches up", async () => {
    await lab.ok("submit", "set a 1");
    await lab.kill(3);
    const { seq } = await lab.submit("set b 2");
    await lab.restart(3);
    await lab.converge([0, 1, 2, 3], seq);
    const { refused, signatures } = await lab.status(1);
    expect(refused).to.deep.equal({});
    expect(signatures.made).to.be.greaterThan(0);
  });

  for (const behaviour of OCCASIONS.macs)
    it(`a replica that was down catches up despite a liar (${behaviour})`, async () => {
      await until("the liar has lied", async () => {
        await lab.lie(2, null);
        await lab.kill(3);
        await lab.submit("set d 4");
        await lab.lie(2, behaviour);
        await lab.restart(3);
        await lab.submit("set e 5");
        return (await lab.status(2)).liesTold > 0;
      });
      await lab.lie(2, null);
      const { seq } = await lab.submit("set f 6");
      await lab.converge([0, 1, 2, 3], seq);
      expect(await lab.value("get d")).to.equal("4");
    });

  it("bft trace shows which replicas refused a commit because of its MAC", async () => {
    const refused = async () => {
      const counts = await Promise.all([0, 1, 3].map(async (id) => (await lab.status(id)).refused["mac-invalid"] ?? 0));
      return counts.reduce((sum, count) => sum + count);
    };
    const before = await refused();
    await lab.lie(2, "split-macs");
    await until("a replica has refused a commit", async () => {
      await lab.submit("set h 8");
      return (await refused()) > before;
    });
    await lab.lie(2, null);
    await until("the chart shows it", async () =>
      /commit.* \(refused, mac-invalid\)/.test(await lab.ok("trace", "--format", "mermaid", "--last", "20")),
    );
  });

  it("a liar's contradictory commits don't convict it, but its prepares do", async () => {
    await lab.lie(2, "double-vote");
    await lab.submit("set c 3");
    const rules = async (): Promise<string[]> =>
      JSON.parse(await lab.ok("evidence", "--json")).proofs.map(({ rule }: { rule: string }) => rule);
    await until("its prepares convict it", async () => (await rules()).includes("two-prepares"));
    expect(await rules()).to.not.include("two-commits");
  });

  it("what happened can be checked, explained and replayed", async () => {
    await lab.ok("check");
    expect(await lab.ok("explain", "1")).to.include("commits and replies carry no signatures");
    await lab.ok("replay", "1");
    const report = JSON.parse(await lab.bench(["--rate", "20"]));
    expect(report.cluster.auth).to.equal("macs");
  });

  it("after a change of the members, the next start finds all records", async () => {
    await lab.ok("replace", "2");
    const { seq } = await lab.submit("set g 7");
    await lab.converge([0, 1, 2, 3], seq);
    await lab.ok("down");
    const { stdout, stderr } = await lab.run("up", "--detach");
    expect(stdout)
      .to.match(/^replica 3 is up/m)
      .and.not.include("recover");
    expect(stderr).to.include("service kv, with MACs");
  });
});

describe("bft init --auth macs", () => {
  let lab: Lab;
  let folders: readonly string[];

  before(async () => {
    lab = await Lab.open();
    const ports = await freePorts(4);
    folders = ports.map((port) => join(lab.dir, "cluster", `localhost-${port}`));
    await lab.ok("init", "--hosts", ports.map((port) => `localhost:${port}`).join(), "--auth", "macs", "--dir", "cluster");
    const command = [inProject("packages", "cli", "bundle", "replica-main.cjs")];
    await Promise.all(folders.map((dir, id) => startReplica({ dir, id, command })));
  });
  after(async () => {
    await Promise.all(folders.map((dir, id) => killReplica(dir, id)));
    await lab.close();
  });

  it("replicas agree over encrypted connections, too", async () => {
    const operator = ["--dir", join("cluster", "operator")];
    expect(await lab.ok("submit", "set x 1", ...operator)).to.match(/^result +ok/);
    const status = await lab.ok("status", ...operator);
    expect(status).to.include("with MACs").and.not.include("refused:");
  });
});
