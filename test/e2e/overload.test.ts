import { range } from "@bft/core";
import { ClusterClient } from "@bft/replica";
import { expect } from "chai";
import { connect } from "../../packages/cli/src/client.ts";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

const VALUE = "v".repeat(60_000);

describe("more requests than a cluster can take", () => {
  let lab: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
    await lab.upTuned({}, {}, { viewChangeMs: 600_000 });
  });

  afterEach(() => lab.close());

  it("wait in the client, where a call that times out is certain not to execute", async () => {
    await using cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
    await cluster.submit("set a 1");
    await lab.pause(1, 2);
    const burst = Promise.all(range(80).map((key) => cluster.submit(`set k${key} ${VALUE}`)));
    await until("the first request arrives", async () => (await lab.status(0)).machine.queued > 0);
    const error = await cluster.submit("set late 1", { timeoutMs: 50 }).catch((thrown) => thrown);
    expect(error).to.include({ code: "window-full", mayHaveExecuted: false });
    expect(error.message).to.contain("overloaded");
    await lab.resume(1, 2);
    await burst;
    expect(await cluster.submit("get late")).to.equal(null);
    expect(JSON.parse(await lab.ok("status", "--json")).poolDrops).to.deep.equal([]);
  });

  it("don't hide that replicas are down", async () => {
    await lab.ok("kill", "2,3");
    await using cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
    for (const key of range(80)) cluster.submit(`set k${key} ${VALUE}`).catch(() => {});
    const error = await cluster.submit("set late 1", { timeoutMs: 50 }).catch((thrown) => thrown);
    expect(error).to.include({ code: "window-full", mayHaveExecuted: false });
    expect(error.message).to.contain("2 and 3 are down").and.contain("nothing was submitted");
  });

  it("fill a pool if the client doesn't pace itself, and bft status counts the drops", async () => {
    await using client = await ClusterClient.open(lab.cluster);
    const options = { timeoutMs: PATIENCE_MS, linger: false };
    await client.submit(["set a 1"], options);
    await lab.pause(1, 2);
    const burst = Promise.all(range(24).map(() => client.submit(Array(4).fill(`set k ${VALUE}`), options)));
    await until("the primary drops a request", async () => (await lab.status(0)).poolFullAgoMs !== undefined);
    await lab.resume(1, 2);
    await burst;
    const [drops] = JSON.parse(await lab.ok("status", "--json")).poolDrops;
    expect(drops.replica).to.equal(0);
    expect(drops.count).to.be.above(0);
  });
});
