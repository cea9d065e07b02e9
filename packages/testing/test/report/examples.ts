import type { StoredReport } from "../../src/report/stored.ts";

/** A finding as it is in the file of a shard. */
export type StoredFinding = StoredReport["findings"][number];

export const ID = "stall-0123abcd";
export const STALL: StoredFinding = {
  id: ID,
  checker: "liveness",
  harm: "stall",
  symptom: "a < b",
  needs: [],
  what: "",
  leads: [],
  runs: 2,
  file: `${ID}.txt`,
  transcript: "script",
  story: [],
};
export const NOTHING = { views: 0, runs: 0, unconfirmed: 0, unexamined: 0 };
export const CLEAN: StoredReport = {
  test: { protocol: "pbft", title: "pbft", code: null, release: "1", options: "", seed: 7 },
  shard: null,
  isProgram: false,
  seed: 7,
  endedAt: 1,
  processorMs: 1,
  isInterrupted: false,
  replays: [],
  findings: [],
  tried: { ...NOTHING, views: 10 },
  notTried: [],
  notTested: [],
  unused: [],
  obstacles: [],
};
