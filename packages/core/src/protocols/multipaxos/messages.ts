import type { View } from "../../base/ids.ts";
import { boolean, bytes, codecOf, digest, integer, list, shape, struct, type UnionOf } from "../../base/wire/schema.ts";
import { CLIENT_MESSAGES, type ClientMessage, seq, view, WIRE_LIMITS } from "../../runtime/replication/messages.ts";
import { leaves, recordBytes } from "../../runtime/replication/replica-base.ts";

/** The number of a proposal (§2.2). Only replica b mod n proposes in ballot b. */
export type Ballot = View;
const ballot = view;

const SHAPES = {
  /**
   * Phase 1a (§2.2): a prepare request for all instances >= `from` (§3).
   * Further prepares ask for the rest of a long promise.
   */
  prepare: shape(32, { ballot, from: seq }),
  /**
   * Phase 1b (§2.2): "a promise not to accept any more proposals numbered less than n", and what the acceptor has
   * accepted.
   */
  promise: shape(33, {
    ballot,
    from: seq,
    /** The promise omits the instances up to `low`, which are chosen and discarded. */
    low: seq,
    executed: seq,
    /** The chosen or last accepted value of each instance, in order of `seq`. */
    accepted: list(struct({ seq, ballot, digest, bytes: bytes(WIRE_LIMITS.nodeBytesMax) }), 1.5 * WIRE_LIMITS.slotsMax),
    complete: boolean,
  }),
  /** The acceptor has promised a higher ballot (§2.2), or has already discarded the instance. */
  refused: shape(34, { ballot, promised: ballot, executed: seq }),
  /** Phase 2a (§2.2): asks acceptors to accept the attached value. Every instance up to `chosen` is chosen. */
  accept: shape(35, { ballot, seq, digest, chosen: seq }),
  /**
   * Phase 2b (§2.2): the sender has accepted the proposal.
   * Only the leader hears of it, as the distinguished learner (§2.3).
   */
  accepted: shape(36, { ballot, seq, digest }),
  /** Every instance up to `chosen` is chosen. */
  heartbeat: shape(37, { ballot, chosen: seq }),
  /** Answers a heartbeat. */
  alive: shape(42, { ballot, executed: seq }),
  fetch: shape(38, { from: seq }),
  /** Answers `fetch` with a chosen value, and the ballot in which the sender learned it. `last` ends the answer. */
  chosen: shape(39, { ballot, seq, digest, last: boolean }),
  "fetch-snapshot": shape(40, { seq, part: integer() }),
  /** One part of the state after `seq` (crash-tolerant/state-parts.ts). */
  snapshot: shape(41, {
    seq,
    stateDigest: digest,
    part: integer(),
    last: boolean,
    leaves: list(bytes(WIRE_LIMITS.nodeBytesMax), 4096),
  }),
};

export type PaxosMessage = ClientMessage | UnionOf<typeof SHAPES>;
type Of<K extends PaxosMessage["kind"]> = Extract<PaxosMessage, { readonly kind: K }>;
export type Prepare = Of<"prepare">;
export type Promised = Of<"promise">;
export type Refused = Of<"refused">;
export type Accept = Of<"accept">;
export type Accepted = Of<"accepted">;
export type Heartbeat = Of<"heartbeat">;
export type Alive = Of<"alive">;
export type Fetch = Of<"fetch">;
export type Chosen = Of<"chosen">;
export type FetchSnapshot = Of<"fetch-snapshot">;
export type SnapshotPart = Of<"snapshot">;

export const paxosCodec = codecOf<PaxosMessage>({ ...CLIENT_MESSAGES, ...SHAPES }, { depthMax: 4, itemsMax: 20_000 });

/** A record is on disk before any message that depends on it is sent (§2.5). */
const RECORDS = {
  ballot: shape(1, { ballot }),
  accepted: shape(2, { seq, ballot, value: recordBytes }),
  /** The value from the `accepted` record was chosen and executed. */
  executed: shape(3, { seq, ballot }),
  /** Like `executed`, but for a value that this replica had not accepted. */
  learned: shape(4, { seq, ballot, value: recordBytes }),
  leaves: shape(5, { seq, leaves }),
  installed: shape(6, { seq, stateDigest: digest }),
  /** The replica has lost its disk. It does not vote until `trusted-again`. */
  amnesia: shape(7, {}),
  "trusted-again": shape(8, {}),
};
export type PaxosRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<PaxosRecord>(RECORDS, { depthMax: 3, itemsMax: 20_000 });
