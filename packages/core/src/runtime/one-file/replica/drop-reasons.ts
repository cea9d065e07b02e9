import { SHARED_REASONS } from "../../crash-tolerant/drop-reasons.ts";
import { bound, fault, repeat, timing } from "../../replication/explanations.ts";

export const RUNTIME_REASONS = {
  ...SHARED_REASONS,
  malformed: fault("one of its fields is not valid, or contains a batch or certificate that is not valid"),
  refused: fault("according to accepts() in the protocol's code, no correct replica sends it"),
  "earlier-epoch": repeat("it is from before a replica joined again"),
  "later-epoch": timing("another replica has joined again, and this replica has not executed its request yet"),
  "not-a-checkpoint": fault("its sequence number is not one at which replicas compare their states"),
  "below-window": timing("its number belongs to an earlier batch or state, which is already certain"),
  "above-window": bound("this replica is behind, or the sender is too far ahead"),
  "no-room": bound("this replica has to execute the large batches before it first"),
  "already-proven": repeat("enough others have already voted in the same way"),
  duplicate: repeat("this replica has already received it"),
  "surplus-block": bound("its author has so many blocks in this round that more are taken only slowly, and only when needed"),
  "rival-block": bound("its author already has a block in this round, which has come the same way"),
  "conflicting-vote": fault("its signer had already signed another state, so it lies"),
  "stable-checkpoint-bad-certificate": fault("too few replicas have signed what it claims"),
  "budget-exceeded": bound("its sender caused more work in one status interval than a correct replica would"),
  "joined-recently": bound("its signer has asked to join again only a short time ago"),
  "repeated-join": bound("it lets a replica join again, while a request waits since that replica's last join"),
  oversized: bound("it contains a batch or vote that only an earlier release accepts, and too few replicas have shown that"),
  "node-malformed": fault("it contains a part of a state that is not valid"),
  "node-digest-mismatch": fault("it contains a part of another state than the one that a quorum has signed"),
};

export type RuntimeReason = keyof typeof RUNTIME_REASONS;
