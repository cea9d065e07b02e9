import { rmSync } from "node:fs";
import { join } from "node:path";
import { ClusterClient } from "@bft/replica";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

describe("a replica that missed requests", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.upTuned({ checkpointInterval: 2, pipelineDepth: 4 });
  });
  after(() => lab.close());

  /** Submits this number of write operations, each as a separate request. */
  async function write(count: number, label: string): Promise<void> {
    const client = await ClusterClient.open(lab.cluster);
    for (let i = 0; i < count; i++) await client.submit([`set ${label}${i} ${i}`], { timeoutMs: PATIENCE_MS });
    await client.close();
  }

  it("catches up after a long pause and votes again", async () => {
    await write(3, "before");
    await lab.pause(3);
    await write(12, "paused");
    const { machine } = await lab.status(0);
    expect(machine.lowWaterMark, "several checkpoints have passed").to.be.at.least(12);
    await lab.resume(3);
    const { seq } = await lab.submit("set resumed yes");
    await lab.converge([0, 1, 2, 3], seq);
    await lab.pause(1);
    expect(await lab.value("get paused7"), "its vote is needed now").to.equal("7");
    await until("it answers clients", async () => (await lab.submit("set counts-again yes")).agreed.some((id) => id === 3));
    await lab.resume(1);
  });

  it("votes again after losing its disk, even if it was the primary and nobody submits anything", async () => {
    await write(8, "before");
    const primary = await lab.leader();
    await lab.kill(primary);
    rmSync(join(lab.cluster, `replica-${primary}`), { recursive: true });
    await lab.restart(primary);
    await until("its log says that it votes again", () => lab.events(primary).includes("votes-again"));
    await lab.kill((primary + 1) % 4);
    expect(await lab.value("get before5"), "its vote is needed now").to.equal("5");
  });
});
