import type { Outcome } from "@bft/sim/scenario";

/** A scenario that went as expected on PBFT, without requests and liars. */
export const OUTCOME: Outcome = {
  scenario: "mine",
  protocol: "pbft",
  system: { replicas: 4, faults: 1, quorum: 3, weakQuorum: 2 },
  withoutLies: false,
  unmet: [],
  verdict: "held",
  entries: [],
  requests: [],
  liars: [],
  violations: [],
  why: null,
  agreement: "held",
  divergence: null,
  linearizable: true,
  cost: { messages: 120, operations: 1, lies: 0 },
  elapsedMs: 2000,
};
