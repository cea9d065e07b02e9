import { byzantineQuorums, memoryBound, replicaId } from "@bft/core";
import { expect } from "chai";
import { DEFAULT_LIMITS } from "../../src/cluster/config.ts";

describe("what liars can make a replica keep", () => {
  it("has the sums that memory-bounds.ts and docs/clusters/faults.md give for the default settings", () => {
    const cluster = { self: replicaId(0), replicas: 4, faults: 1, clients: 1 };
    const config = { ...cluster, ...DEFAULT_LIMITS, viewChangeTimeoutMs: 1, statusIntervalMs: 1 };
    const runtimes = ["pbft", "one-file", "with-window", "with-links"] as const;
    const sums = runtimes.map((runtime) => memoryBound(runtime, config, byzantineQuorums(4, 1)));
    expect(sums.map((bytes) => Math.ceil(bytes / 2 ** 20))).to.deep.equal([1075, 276, 1401, 507]);
  });
});
