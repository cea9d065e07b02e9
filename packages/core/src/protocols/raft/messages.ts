import type { ReplicaId, SeqNum, View } from "../../base/ids.ts";
import { boolean, bytes, codecOf, digest, integer, list, orNull, shape, struct, type UnionOf } from "../../base/wire/schema.ts";
import { PARTS_MAX } from "../../runtime/crash-tolerant/state-parts.ts";
import { CLIENT_MESSAGES, type ClientMessage, seq, view, WIRE_LIMITS } from "../../runtime/replication/messages.ts";
import { leaves, recordBytes } from "../../runtime/replication/replica-base.ts";

/** Raft's word for a view (§5.1). */
export type Term = View;
const term = view;

/** The position of an entry in the log, starting at 1 (§5.3). */
export type Index = SeqNum;
const index = seq;

const SHAPES = {
  /** RequestVote RPC (§5.2, §5.4.1, figure 2). */
  "request-vote": shape(64, { term, lastLogIndex: index, lastLogTerm: term }),
  vote: shape(65, { term, granted: boolean }),
  /** AppendEntries RPC (§5.3, figure 2). Without entries, it is a heartbeat. */
  "append-entries": shape(66, {
    term,
    prevLogIndex: index,
    prevLogTerm: term,
    entries: list(struct({ term, digest, value: bytes(WIRE_LIMITS.nodeBytesMax) }), WIRE_LIMITS.slotsMax),
    leaderCommit: index,
  }),
  /**
   * If `success` is true, the logs match up to `index`. Otherwise, the leader should continue from `index`.
   * Unlike in the paper, the answer contains the index, because answers can be lost or reordered.
   */
  appended: shape(67, {
    term,
    success: boolean,
    index,
    /** Only for traces: the digest of the entry at `index`, if the log has that entry. */
    digest: orNull(digest),
    /** False if the sender has lost its disk, and so does not count towards a majority. */
    counts: boolean,
  }),
  /**
   * InstallSnapshot RPC (§7, figure 13).
   * Unlike in the paper, a piece has leaves of the state's tree, not bytes of a file.
   */
  "install-snapshot": shape(68, {
    term,
    lastIncludedIndex: index,
    lastIncludedTerm: term,
    stateDigest: digest,
    piece: integer(PARTS_MAX),
    /** The number of pieces. The sender knows it only at the last piece, so earlier pieces say `PARTS_MAX`. */
    pieces: integer(PARTS_MAX),
    leaves: list(bytes(WIRE_LIMITS.nodeBytesMax), 4096),
  }),
  /** `next` is the next piece that the follower needs, or `pieces` if it has them all. */
  "snapshot-received": shape(69, { term, lastIncludedIndex: index, next: integer(PARTS_MAX) }),
};

export type ServerMessage = UnionOf<typeof SHAPES>;
export type RaftMessage = ClientMessage | ServerMessage;
type Of<K extends RaftMessage["kind"]> = Extract<RaftMessage, { readonly kind: K }>;
export type RequestVote = Of<"request-vote">;
export type Vote = Of<"vote">;
export type AppendEntries = Of<"append-entries">;
export type Appended = Of<"appended">;
export type InstallSnapshot = Of<"install-snapshot">;
export type SnapshotReceived = Of<"snapshot-received">;

export const raftCodec = codecOf<RaftMessage>({ ...CLIENT_MESSAGES, ...SHAPES }, { depthMax: 4, itemsMax: 100_000 });

/** Figure 2, "persistent state on all servers". A record is on disk before any message that depends on it is sent. */
const RECORDS = {
  term: shape(1, { term, votedFor: orNull(integer<ReplicaId>()) }),
  /**
   * Replaces the entries from `index` on.
   * A leader created the entry in `term`, and this replica saved it in the term `writtenIn`.
   */
  entry: shape(2, { index, term, value: recordBytes, writtenIn: term }),
  /**
   * Unlike in the paper, commitIndex is on disk, so that a restarted replica can execute the committed entries again.
   */
  committed: shape(3, { index }),
  leaves: shape(4, { index, leaves }),
  installed: shape(5, { index, term, stateDigest: digest }),
  /** Describes the last entry that the saved snapshot covers. */
  snapshot: shape(6, { index, term, writtenIn: term }),
  /** The replica has lost its disk. It does not vote until `trusted-again`. */
  amnesia: shape(7, {}),
  "trusted-again": shape(8, {}),
};
export type RaftRecord = UnionOf<typeof RECORDS>;

export const recordCodec = codecOf<RaftRecord>(RECORDS, { depthMax: 3, itemsMax: 100_000 });
