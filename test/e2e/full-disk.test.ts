import { readdirSync } from "node:fs";
import { join } from "node:path";
import { replicaProcess } from "@bft/replica";
import { expect } from "chai";
import { SmallDisk } from "../campaigns/soak/small-disk.ts";
import { CountingClients } from "../support/counting-clients.ts";
import { Lab, until } from "../support/lab.ts";

/** This test needs a separate disk, which only root can mount. It is skipped for other users. */
describe("a replica whose disk is full", () => {
  let lab: Lab;
  let disk: SmallDisk | null = null;

  before(async function () {
    lab = await Lab.open();
    try {
      disk = SmallDisk.mount(join(lab.cluster, "replica-1"));
    } catch {
      this.skip();
    }
  });
  after(async () => {
    await lab.down();
    disk?.unmount(false);
    await lab.close();
  });

  it("restarts without data loss after space is freed", async () => {
    await lab.ok("up", "--detach", "--service", "counter");
    const load = await CountingClients.start(lab.cluster, 2);
    await until("some operations are answered", () => load.answered >= 20);
    disk?.fill();
    await until("it stops", () => replicaProcess(lab.cluster, 1) === null);
    expect(await lab.ok("status")).to.match(/replica 1 is down: its disk is full; free some space/);
    const refused = await lab.run("restart", "1");
    expect(refused.code).to.equal(1);
    expect(refused.stderr).to.equal("error: replica 1 did not start: its disk is full; free some space, then restart it\n");
    const { answered } = load;
    await until("the others serve", () => load.answered >= answered + 20);
    disk?.free();
    const { recovers } = JSON.parse(await lab.ok("restart", "--json", "1")) as { recovers: string | null };
    expect(recovers).to.equal(null);
    expect(readdirSync(join(lab.cluster, "replica-1")).filter((name) => /new|next|damaged/.test(name))).to.deep.equal([]);
    const { submitted } = await load.stop();
    const { results, seq } = await lab.submit("get");
    expect(results).to.deep.equal([{ ok: true, value: `${submitted}` }]);
    await lab.converge([0, 1, 2, 3], seq);
  });
});
