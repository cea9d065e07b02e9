import { RAFT } from "@bft/core/raft";
import { explore } from "../support/crash-asynchronous.js";
import { huntSeeds, runEach } from "../support/crash-hunt-seeds.js";

const SEEDS = huntSeeds("1-80");

describe("Raft without any timing assumptions", () => {
  it(`stays safe (seeds ${SEEDS.join(" to ")})`, () => {
    runEach(SEEDS, (seed) => explore(RAFT, seed, { wait: "election", tick: "heartbeat" }));
  });
});
