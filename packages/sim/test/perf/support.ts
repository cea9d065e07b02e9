import { COST_PROFILES, measure, type Setting } from "../../src/perf/index.ts";

/** Four replicas and one client, 100 ms apart, with nothing that costs time except the network. */
const IDEAL: Setting = {
  protocol: "pbft",
  service: "kv",
  replicas: 4,
  roundTripMs: [[100]],
  jitter: 0,
  loss: 0,
  megabitsPerSecond: null,
  cores: { each: 1 },
  costs: COST_PROFILES.free,
  diskMs: 0,
  load: { clients: 1, outstanding: 1 },
  faults: [],
  viewChangeTimeoutMs: 2_000,
  statusIntervalMs: 500,
  clientRetryMs: 1_000,
  batchOperations: 1024,
  pipelineDepth: 2,
  durationMs: 3_000,
  seed: 1,
};

export function measured(change: Partial<Setting> = {}, payload = 100) {
  const value = "x".repeat(payload);
  return measure({ ...IDEAL, ...change }, (random) => ({
    preparation: [],
    next: () => ({ operations: [`set k${Math.floor(random() * 100)} ${value}`] }),
  }));
}
