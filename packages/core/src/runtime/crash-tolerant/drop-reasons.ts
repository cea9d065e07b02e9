import { bound, fault, repeat, timing } from "../replication/explanations.ts";

/** To add a reason, follow the comment in raft/drop-reasons.ts. */
export const SHARED_REASONS = {
  "not-from-the-client": fault("its signer is not the client that it names"),
  "unknown-client": fault("this cluster has no such client"),
  "request-too-large": bound("it has more or longer operations than this cluster allows"),
  "reads-are-ordered": fault("it asks for a fast read, which this protocol does not support"),
  "request-already-executed": repeat("it was already executed, and its client gets the result again"),
  "request-too-old": repeat("its result is no longer kept, or another program now uses the client's key"),
  "cluster-ended": timing("this cluster has ended; the client sends the request to the next one"),
  "request-known": repeat("this replica already has it and is waiting for it to be ordered"),
  "client-window-full": bound("the pool of waiting requests, or this client's share of it, is full"),
  "not-leader": timing("this replica is not the leader and cannot forward it; the client will resend it"),
  "not-from-a-replica": fault("only replicas can send it, but its signer is not a replica"),
  "own-message": fault("it names this replica as its sender"),
  relayed: fault("its signer did not deliver it, and only requests can be relayed"),
  "not-for-a-replica": fault("it is a reply for a client, not a message for a replica"),
  "not-asked-for": repeat("this replica did not ask for it, or no longer needs it"),
  "value-malformed": fault("its value is not a valid list of requests"),
  "snapshot-malformed": fault("it is not a valid part of a snapshot"),
  "snapshot-digest-mismatch": fault("the snapshot does not have the digest that its sender announced"),
};
