import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ClusterClient } from "@bft/replica";
import { expect } from "chai";
import Up from "../../packages/cli/src/commands/up.ts";
import { refusal } from "../../packages/cli/test/support/refusal.ts";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

for (const protocol of ["multipaxos", "raft"] as const) {
  describe(`${protocol} on three real processes`, () => {
    let lab: Lab;
    /** The first leader. It crashes, and stays down until the others no longer have the requests that it missed. */
    let first: number;

    /** Elections are fast and snapshots frequent, so a replica that missed many requests needs a snapshot. */
    before(async () => {
      lab = await Lab.open();
      await lab.upTuned({ checkpointInterval: 2 }, { protocol }, { viewChangeMs: 600, statusMs: 100, clientRetryMs: 200 });
    });
    after(() => lab.close());

    it("only the leader answers a client", async () => {
      expect(await lab.value("set x 1")).to.equal("ok");
      const read = await lab.submit("get x");
      expect(read.results).to.deep.equal([{ ok: true, value: "1" }]);
      expect(read.silent).to.deep.equal([]);
      await until("the leader has answered, and is still the leader", async () => {
        const { agreed } = await lab.submit("get x");
        return agreed.length === 1 && agreed[0] === (await lab.leader());
      });
    });

    it("the cluster replaces a crashed leader without data loss", async () => {
      const { view } = await lab.submit("get x");
      first = await lab.leader();
      await lab.kill(first);
      const written = await lab.submit("set x 2");
      expect(written.view, "another leader").to.be.greaterThan(view);
      const second = await lab.leader();
      expect(second).not.to.equal(first);
      await lab.kill(second);
      const { code, stderr } = await lab.run("submit", "--timeout", "1s", "set x 3");
      expect(code).to.equal(1);
      expect(stderr).to.contain("1 of 3 replicas can be reached, but 2 are needed");
      await lab.restart(second);
      expect(await lab.value("get x")).to.be.oneOf(["2", "3"]);
    });

    it("a replica that missed many requests installs a snapshot", async () => {
      // A link keeps undelivered messages, unless it is cut.
      await lab.cutOff(first);
      // This is more than the sixteen checkpoint intervals that replicas keep in their logs for slow replicas.
      const seq = await submitMany(lab, 45);
      await lab.heal();
      await lab.restart(first);
      await lab.converge([0, 1, 2], seq);
      await until("its trace contains the snapshot", () => traced(lab, first).includes('"state-installed"'));
    });

    it("the majority replaces a leader that is cut off", async () => {
      const alone = await lab.leader();
      const rest = [0, 1, 2].filter((id) => id !== alone);
      await lab.cutOff(alone);
      const written = await lab.submit("set y 1");
      expect(rest, "the majority elected another leader").to.include(written.agreed[0]);
      await lab.heal();
      await lab.converge([0, 1, 2], written.seq);
    });

    it("no data is lost if all replicas crash", async () => {
      for (const id of [0, 1, 2]) await lab.kill(id);
      await lab.down();
      await lab.up();
      expect(await lab.value("get y")).to.equal("1");
      expect(await lab.value("get k9")).to.equal("9");
    });

    it("a replica that lost its disk catches up and joins again", async () => {
      const lost = 1;
      await lab.kill(lost);
      rmSync(lab.logFolder(lost), { recursive: true });
      await lab.restart(lost);
      const { seq } = await lab.submit("set z 1");
      await until("it has caught up", async () => (await lab.status(lost)).machine.lastExecuted >= seq);
      expect(lab.events(lost)).to.include("abstaining");
      await until("it votes", async () => (await lab.status(lost)).machine.abstaining === null);
      await lab.kill(0);
      expect(await lab.value("get z"), "with the vote of that replica").to.equal("1");
      await lab.restart(0);
    });

    it(`bft check finds no violation in a ${protocol} cluster after crashes and a partition`, async () => {
      await until("the checks hold", async () => {
        const { code, stdout } = await lab.run("check", "--all");
        expect(stdout)
          .to.match(/one-leader +holds/)
          .and.match(/promises +holds/);
        expect(stdout).not.to.contain("violated,");
        return code !== 1;
      });
    });

    it("for an existing cluster, bft up rejects --reads fast and --protocol pbft", async () => {
      await lab.down();
      const other = await refusal(Up, "--detach", "--protocol", "pbft", "--dir", lab.cluster);
      expect(other.exitCode).to.equal(1);
      expect(other.message).to.contain(`uses ${protocol}, not pbft`);
      const fast = await refusal(Up, "--detach", "--reads", "fast", "--dir", lab.cluster);
      expect(fast.exitCode).to.equal(2);
      expect(fast.message).to.contain("only PBFT has fast reads");
    });
  });
}

/** Writes 0 to k0, 1 to k1 and so on, with one request for each key. @returns the sequence number of the last request */
async function submitMany(lab: Lab, count: number): Promise<number> {
  const client = await ClusterClient.open(lab.cluster);
  let last = 0;
  try {
    for (let i = 0; i < count; i++) last = (await client.submit([`set k${i} ${i}`], { timeoutMs: PATIENCE_MS })).seq;
  } finally {
    await client.close();
  }
  return last;
}

/** Returns the whole trace of a replica. */
function traced(lab: Lab, id: number): string {
  const folder = join(lab.cluster, `replica-${id}`, "trace");
  return readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), "utf8"))
    .join("");
}
