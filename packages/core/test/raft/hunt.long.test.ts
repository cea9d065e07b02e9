import { RAFT } from "@bft/core/raft";
import { seeds } from "../../../../test/support/profile.js";
import { explore } from "../support/crash-asynchronous.js";
import { runEach } from "../support/crash-hunt-seeds.js";

const SEEDS = seeds(40, 400);

describe("Raft without any timing assumptions", () => {
  it(`stays safe (${SEEDS.length} seeds)`, () => {
    runEach(SEEDS, (seed) => explore(RAFT, seed, { wait: "election", tick: "heartbeat" }));
  });
});
