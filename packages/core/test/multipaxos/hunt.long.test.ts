import { MULTIPAXOS } from "@bft/core/multipaxos";
import { seeds } from "../../../../test/support/profile.js";
import { explore } from "../support/crash-asynchronous.js";
import { runEach } from "../support/crash-hunt-seeds.js";

const SEEDS = seeds(30, 300);

describe("Multi-Paxos without any timing assumptions", () => {
  it(`stays safe (${SEEDS.length} seeds)`, () => {
    runEach(SEEDS, (seed) => explore(MULTIPAXOS, seed, { wait: "silence", tick: "tick" }));
  });
});
