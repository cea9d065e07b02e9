import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect } from "chai";
import { startWorkers } from "../../src/sim/hunt.ts";

/** A worker thread that answers for some seeds and fails for others. */
const PROGRAM = `
import { parentPort, workerData } from "node:worker_threads";
parentPort.on("message", ({ seed, like }) => {
  if (seed === 1) return parentPort.postMessage({ seed, like, pins: workerData });
  if (seed === 2) throw new RangeError("too few replicas");
  if (seed === 3) throw new Error("no slot");
  if (seed === 4) process.exit(0);
});
`;

describe("a pool of worker threads", () => {
  let dir: string;
  before(() => {
    dir = mkdtempSync(path.join(tmpdir(), "bft-pool-"));
    writeFileSync(path.join(dir, "worker.mjs"), PROGRAM);
  });
  after(() => rmSync(dir, { recursive: true }));

  /** Runs each seed in a separate thread, and returns the outcomes and errors. */
  async function run(...seeds: readonly number[]): Promise<readonly unknown[]> {
    const pool = startWorkers(path.join(dir, "worker.mjs"), seeds.length, { f: "2" });
    const all = seeds.map((seed, index) =>
      pool.runners[index]?.({ seed, like: 9, isRepeated: false }).catch((error: Error) => error),
    );
    try {
      return await Promise.all(all);
    } finally {
      await pool.close();
    }
  }

  it("passes the pinned options to every thread", async () => {
    expect(await run(1, 1)).to.deep.equal(Array(2).fill({ seed: 1, like: 9, pins: { f: "2" } }));
  });

  it("treats incompatible options as a usage error", async () => {
    const [error] = await run(2);
    expect(error).to.include({ exitCode: 2, code: "misuse", message: "seed 2: too few replicas" });
  });

  it("tells the user how to reproduce an error", async () => {
    const see = "to reproduce it: bft sim replay --seed";
    const errors = (await run(3, 4)).map((error) => (error as Error).message);
    expect(errors).to.deep.equal([
      `seed 3 caused an error in the simulator: no slot; ${see} 3 --f 2 --set like=9`,
      `seed 4 caused an error in the simulator: its thread ended; ${see} 4 --f 2 --set like=9`,
    ]);
  });
});
