import type { BenchReport } from "../../src/bench/run.ts";

const timeline = {
  sliceMs: 1_000,
  operationsPerSecond: [100, 100, 0, 50],
  medianMs: [10, 12.5, null, 20],
  p99Ms: [30, 31, null, 900],
};
const faults = [
  { text: "kill 0", atMs: 2_000, failed: null },
  { text: "restart <9>", atMs: 3_500, failed: "replica 9 does not exist" },
];

export const report: BenchReport = {
  plan: {
    clients: 16,
    outstanding: 1,
    ratePerSecond: 300,
    operationsPerRequest: 2,
    readShare: 0.5,
    fastReads: false,
    valueBytes: 100,
    keys: 1_000,
    distribution: "zipf",
    warmUpMs: 1_000,
    durationMs: 4_000,
    faults: [],
  },
  cluster: {
    protocol: "pbft",
    replicas: 4,
    faults: 1,
    service: "kv",
    durability: "fsync",
    reads: "ordered",
    trace: "off",
    auth: "signatures",
    crypto: "native",
  },
  coreCount: 2,
  clients: {
    seconds: 4,
    operations: 250,
    requests: 125,
    operationsPerSecond: 62.5,
    latencyMs: { min: 1, mean: 12, p50: 10, p90: 20, p99: 30, p999: 40, max: 50 },
    refused: 3,
    unanswered: 1,
    timeline,
  },
  neverSent: 7,
  offered: null,
  replicas: [],
  perOperation: { messages: 28.51, bytes: 4_100, signed: 10, verified: 24.2, cpuMs: 1.234, clientCpuMs: 0.5 },
  operationsPerBatch: 1.5,
  faults,
  interrupted: false,
  left: [{ what: "replica 0 is down", undo: "bft restart 0" }],
  limit: { limit: "cpu", sentence: "Limited by the CPU." },
};
