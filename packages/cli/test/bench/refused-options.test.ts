import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCluster } from "@bft/replica";
import { expect } from "chai";
import Bench from "../../src/commands/bench.ts";
import { refusal } from "../support/refusal.ts";

describe("bft bench", () => {
  let dir: string;
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), "bft-bench-"));
    await createCluster({ dir: join(dir, ".bft"), faults: 1, service: "kv", basePort: null });
  });
  after(() => rm(dir, { recursive: true }));

  // No replica is running, so a benchmark that began would fail with another message.
  for (const [args, words] of [
    [
      ["--clients", "100"],
      "this cluster allows 32 clients, not 100; to measure a temporary one: bft bench --fresh --clients 100",
    ],
    [["--fast-reads", "--reads", "0.5"], "this cluster orders its reads"],
    [["--fast-reads"], "--fast-reads has no effect without reads"],
    [["--fault", "kill 9 @1s"], "replica 9 does not exist"],
    [["--fault", "kill 0 @1h"], "comes too late"],
    [["--fault", "byzantine 1 lie @1s"], "there is no lie"],
    [["--f", "2"], "fresh"],
  ] as const)
    it(`rejects "${args.join(" ")}" before measuring anything`, async () => {
      const { exitCode, message } = await refusal(Bench, "--duration", "1500ms", ...args, "--dir", join(dir, ".bft"));
      expect(message).to.include(words);
      expect(exitCode).to.equal(2);
    });
});
