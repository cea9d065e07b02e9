import { RAFT } from "@bft/core/raft";
import { seeds } from "../../../../test/support/profile.ts";
import { explore } from "../support/crash-asynchronous.ts";
import { runEach } from "../support/crash-hunt-seeds.ts";

const SEEDS = seeds(40, 400);

describe("Raft without any timing assumptions", () => {
  it(`stays safe (${SEEDS.length} seeds)`, () => {
    runEach(SEEDS, (seed) => explore(RAFT, seed, { wait: "election", tick: "heartbeat" }));
  });
});
