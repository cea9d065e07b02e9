import { bound, fault, repeat, timing } from "../../replication/explanations.ts";

export const CLASSIC_REASONS = {
  "wrong-sender": fault("only a replica's own driver can begin an instance, and only other replicas can send packets"),
  "passed-on": fault("another replica than its signer has delivered it"),
  "too-large": fault("it is larger than a packet can be"),
  malformed: fault("the protocol has no such round, message or input"),
  "false-signature": fault("a signature inside it is missing, forged, or from another instance"),
  duplicate: repeat("this replica has heard its sender in that round, or has heard this message"),
  "old-instance": timing("this replica has begun that instance before, or has forgotten it"),
  "too-much-waiting": bound("too many messages of its sender are waiting for their round or instance"),
};

/** Why the machine of a classic drops a message. */
export type ClassicReason = keyof typeof CLASSIC_REASONS;
