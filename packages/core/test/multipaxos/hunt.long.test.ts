import { MULTIPAXOS } from "@bft/core/multipaxos";
import { seeds } from "../../../../test/support/profile.ts";
import { explore } from "../support/crash-asynchronous.ts";
import { runEach } from "../support/crash-hunt-seeds.ts";

const SEEDS = seeds(30, 300);

describe("Multi-Paxos without any timing assumptions", () => {
  it(`stays safe (${SEEDS.length} seeds)`, () => {
    runEach(SEEDS, (seed) => explore(MULTIPAXOS, seed, { wait: "silence", tick: "tick" }));
  });
});
