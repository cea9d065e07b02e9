import { MULTIPAXOS } from "@bft/core/multipaxos";
import { explore } from "../support/crash-asynchronous.js";
import { huntSeeds, runEach } from "../support/crash-hunt-seeds.js";

const SEEDS = huntSeeds("1-60");

describe("Multi-Paxos without any timing assumptions", () => {
  it(`stays safe (seeds ${SEEDS.join(" to ")})`, () => {
    runEach(SEEDS, (seed) => explore(MULTIPAXOS, seed, { wait: "silence", tick: "tick" }));
  });
});
