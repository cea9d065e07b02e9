import type { ProtocolName } from "@bft/core";

/** For each protocol, `npm run test:long` simulates the random plans with seeds 1 to this number. */
export const HUNTED: Readonly<Record<ProtocolName, number>> = {
  pbft: 8,
  multipaxos: 10,
  raft: 10,
  hotstuff: 3,
  tendermint: 3,
};
