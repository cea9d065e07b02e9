import { majorityQuorums, majorityReplicas, type QuorumSystem } from "../../base/quorum.ts";
import type { ClientRules } from "../replication/client-types.ts";
import { WIRE_LIMITS } from "../replication/messages.ts";

export const CRASH_TOLERANT = {
  toleratesLies: false,
  hasFastReads: false,
  replicasFor: majorityReplicas,
  quorums: majorityQuorums,
  checkpointIntervalMax: () => WIRE_LIMITS.slotsMax / 2,
  /** The leader never lies, so its answer is enough. */
  clientRules({ quorum }: QuorumSystem, reads: "ordered" | "fast"): ClientRules {
    if (reads === "fast") throw new RangeError("this protocol orders all reads; only PBFT has fast reads");
    return { answers: 1, liars: 0, quorum, asks: "who-answered" };
  },
};
