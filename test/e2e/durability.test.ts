import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { CountingClients } from "../support/counting-clients.ts";
import { isAlive, Lab, until } from "../support/lab.ts";

const ALL = [0, 1, 2, 3];

describe("the durability of writes", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.upTuned({ checkpointInterval: 8 }, { service: "counter" });
  });
  after(() => lab.close());

  it("a restarted replica discards an unfinished write at the end of its log", async () => {
    for (let i = 0; i < 5; i++) await lab.submit("get");
    await lab.kill(2);
    const log = onlySegment(lab.logFolder(2));
    const bytes = readFileSync(log);
    // The unused space after the last record contains zeros. Keep some of it, because the record itself can end with zeros.
    const end = bytes.findLastIndex((byte) => byte !== 0) + 10;
    writeFileSync(log, Buffer.concat([bytes.subarray(0, end), bytes.subarray(0, 40)]));
    await lab.restart(2);
    const { seq } = await lab.submit("get");
    await lab.converge(ALL, seq);
    expect(readFileSync(join(lab.cluster, "replica-2", "replica.log"), "utf8")).to.match(/discarded the last write/);
    expect(lab.events(2)).to.not.include("abstaining");
  });

  it("a crash of all replicas neither loses nor repeats a write", async () => {
    const load = await CountingClients.start(lab.cluster, 2);
    for (const goal of [20, 40]) {
      await until(`${goal} operations are answered`, () => load.answered >= goal);
      const pids = lab.pids();
      for (const pid of pids) process.kill(pid, "SIGKILL");
      await until("all replicas have ended", () => pids.every((pid) => !isAlive(pid)));
      await lab.up();
    }
    await until("more is answered after the second crash", () => load.answered >= 60);
    const { submitted, answers } = await load.stop();
    const count = Number(await lab.value("get"));
    // Each answer is the counter's value after the addition. If an addition were lost or repeated, an answer would repeat or be
    // missing.
    expect(answers).to.have.length(submitted);
    expect(new Set(answers).size, "answers that repeat").to.equal(answers.length);
    expect(count).to.equal(submitted);
    expect(Math.max(...answers)).to.equal(count);
    const { seq } = await lab.submit("get");
    await lab.converge(ALL, seq);
  });
});

function onlySegment(folder: string): string {
  const segments = readdirSync(folder).filter((name) => name.startsWith("protocol-"));
  expect(segments).to.have.length(1);
  return join(folder, segments[0] ?? "");
}
