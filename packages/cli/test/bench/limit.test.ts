import { expect } from "chai";
import { type LimitFacts, limitOf } from "../../src/bench/limit.ts";

const idle: LimitFacts = {
  outage: null,
  offered: null,
  clients: 16,
  cores: 0.4,
  coreCount: 2,
  replicaCores: 0.6,
  clientCores: 0.2,
  disk: 0.1,
  window: 0,
  operations: 1_000,
};

describe("the benchmark", () => {
  for (const [title, facts, limit, words] of [
    ["nothing was answered", { operations: 0 }, "nothing-answered", "No request was answered"],
    ["the cluster kept up with the rate", { offered: { wanted: 100, got: 99 }, cores: 1 }, "rate", "Limited by --rate"],
    ["the clients' process used a whole core", { clientCores: 0.95, cores: 1 }, "client", "used 95% of a core"],
    ["the clients had to wait for a core", { clientCores: 0.5, replicaCores: 1.5, cores: 1 }, "cpu", "the clients 0.5"],
    [
      "other programs used the machine",
      { cores: 1, replicaCores: 0.4, clientCores: 0.1 },
      "cpu",
      "the replicas used 0.4, the clients 0.1 and other programs 1.5. Close other programs",
    ],
    [
      "all cores were busy, and a replica has restarted",
      { cores: 1, replicaCores: null, clientCores: 0.2 },
      "cpu",
      "the clients used 0.2, the replicas and other programs 1.8.",
    ],
    [
      "the cluster died",
      { outage: { sinceMs: 4_200, headline: "STALLED: 1 of 4 up, quorum 3" } },
      "outage",
      "stopped serving after 4.2 s (STALLED: 1 of 4 up, quorum 3)",
    ],
    [
      "all cores were busy",
      { cores: 0.97, replicaCores: 1.5, clientCores: 0.4 },
      "cpu",
      "97% busy. Of 2 cores, the replicas used 1.5",
    ],
    ["a replica mostly waited for its disk", { disk: 0.7 }, "disk", "spent 70% of its time"],
    ["the window was mostly full", { window: 0.8 }, "window", "§4.3"],
    ["the clients waited while the cores were idle", {}, "latency", "16 clients wait for answers, and the CPU is only 40% busy"],
    ["the only client waited for its answers", { clients: 1 }, "latency", "the client waits"],
    ["busy cores kept the cluster below the rate", { offered: { wanted: 100, got: 60 }, cores: 1 }, "cpu", "Limited by the CPU"],
  ] as const)
    it(`names "${limit}" as the limiting factor if ${title}`, () => {
      const found = limitOf({ ...idle, ...facts });
      expect(found.limit).to.equal(limit);
      expect(found.sentence).to.include(words);
    });
});
