import { execFileSync } from "node:child_process";
import { expect } from "chai";

describe("the runner's clock", () => {
  it("counts an hour without a heartbeat as a suspension", () => {
    const program = `import { setTimeout } from "node:timers/promises";
      import { getEnvironmentData } from "node:worker_threads";
      import { wakingMs } from "${new URL("../../src/runner/clock.ts", import.meta.url)}";
      wakingMs();
      const times = getEnvironmentData("bft: heartbeat");
      while (Atomics.load(times, 1) < 1_800_000n) {
        const beat = BigInt(Math.round(1000 * process.uptime()) - 3_600_000);
        Atomics.store(times, 0, beat);
        while (Atomics.load(times, 0) === beat) await setTimeout(10);
      }
      console.log(String(Math.round(Number(times[1]) / 3_600_000)));`;
    const hours = execFileSync(process.execPath, ["--input-type=module", "--eval", program], {
      encoding: "utf8",
      timeout: 300_000,
    });
    expect(hours).to.equal("1\n");
  });
});
