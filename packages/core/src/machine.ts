import type { ClientId, Digest, Principal, ReplicaId, SeqNum } from "./ids.js";
import type { Snapshot } from "./store/trie.js";
import type { ReportEffect, Retained } from "./trace/events.js";

export type { ExecutedRequest, OperationResult } from "./trace/events.js";

export interface MessageBase {
  readonly kind: string;
}

/** A message whose signature has been checked. That proves who signed it, not that its content is true. */
export interface Signed<M extends MessageBase = MessageBase> {
  readonly kind: M["kind"];
  readonly signer: Principal;
  readonly message: M;
  /** The signed bytes. They are kept so that other replicas can check the signature too. */
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
  /** Bytes that are sent with the payload but not signed, such as a batch. The payload contains the digest of these bytes. */
  readonly attachment: Uint8Array | null;
}

/** `Signed` for each member of a union, so that `switch (signed.kind)` also narrows `signed.message`. */
export type SignedOf<M extends MessageBase> = M extends MessageBase ? Signed<M> : never;

export type Decoded<M> = { readonly ok: true; readonly message: M } | { readonly ok: false; readonly error: DecodeError };

export interface DecodeError {
  readonly code:
    | "payload-truncated"
    | "payload-trailing-bytes"
    | "payload-forbidden-type"
    | "payload-too-deep"
    | "payload-too-many-items"
    | "payload-integer-too-large"
    | "payload-not-canonical"
    | "payload-bad-utf8"
    | "payload-unknown-kind"
    | "payload-bad-shape";
  /** What was expected, or where the error is. Never contains the peer's bytes. */
  readonly detail: string;
}

/** Converts between bytes and the typed messages of one protocol. `decode` is safe for untrusted bytes and never throws. */
export interface Codec<M extends MessageBase> {
  encode(message: M): Uint8Array;
  decode(payload: Uint8Array): Decoded<M>;
}

/** What the core needs from its host. `sign` and `verify` add a domain tag, the protocol version and the cluster id. */
export interface Ports {
  hash(bytes: Uint8Array): Digest;
  /** Signs with the Ed25519 key of this replica or client. The same payload always gets the same 64 bytes. */
  sign(payload: Uint8Array): Uint8Array;
  verify(signer: Principal, payload: Uint8Array, signature: Uint8Array): boolean;
}

/** An event that a replica reacts to. The first event is always `start`, which occurs only once. */
export type Input<M extends MessageBase> =
  | { readonly kind: "start" }
  /** `via` is the authenticated peer that delivered the message: the signer, or a replica that relayed it. */
  | { readonly kind: "message"; readonly signed: SignedOf<M>; readonly via: Principal }
  | { readonly kind: "timer-fired"; readonly timer: string };

/** The host fires this timer before a planned stop. A leader then lets another replica take over, so that no client waits for a timeout. */
export const HAND_OVER_TIMER = "hand-over";

/** The host follows these instructions in order. Some only provide information for people, traces and checkers. */
export type Effect<M extends MessageBase> = Readonly<
  /** The record must be on disk before any later message is sent. If `sync` is false, a power failure may erase it, because a quorum has the data. */
  | { kind: "persist"; record: Uint8Array; sync: boolean }
  | { kind: "send"; to: ReplicaId; signed: SignedOf<M> }
  | { kind: "broadcast"; signed: SignedOf<M> }
  | { kind: "reply"; to: ClientId; signed: SignedOf<M> }
  /** Restarts the timer if it is already running. */
  | { kind: "start-timer"; timer: string; delayMs: number }
  | { kind: "cancel-timer"; timer: string }
  | ReportEffect
  | SavedCheckpoint
  | { kind: "dropped"; from: Principal; message: M["kind"]; reason: string }
  /** The cluster has ended, and another one continues (replication/succession.ts). The host then replaces the machine. */
  | { kind: "succeeded"; seq: SeqNum; stateDigest: Digest; order: string; proof: Signed }
  | { kind: "evidence"; accused: ReplicaId; first: SignedOf<M>; second: SignedOf<M> }
>;

/** `state` and `records` replace everything saved before. Once both are durable, older records can be deleted. */
export interface SavedCheckpoint {
  readonly kind: "checkpoint-stable";
  readonly seq: SeqNum;
  readonly stateDigest: Digest;
  readonly state: Snapshot;
  readonly records: readonly Uint8Array[];
  /** True if the state can't be computed from the earlier records. Then the state must be durable before any later message is sent. */
  readonly isFetched?: boolean;
}

/** A message that has not been decoded. It is not proven that `signer` signed it. */
export interface Encoded {
  readonly signer: Principal;
  readonly payload: Uint8Array;
  readonly attachment: Uint8Array | null;
}

export type Unread<M extends MessageBase> = Readonly<{ message: M["kind"]; reason: string }>;

/** A replica as a pure, synchronous machine: no clock, randomness or I/O. It throws only InvariantError. */
export interface Machine<M extends MessageBase> {
  reasonToLeaveUnread?(via: Principal, encoded: Encoded): Unread<M> | null;
  /** Returns the reason to drop a message before its signature is checked, or null. Has no side effects. */
  reasonToDrop(from: Principal, message: M): string | null;
  step(input: Input<M>): readonly Effect<M>[];
  inspect(): MachineStatus;
  /** The replicated state, for backups and for replicas that lie. The service's keys begin with `s/`. */
  state(): Snapshot;
  /** Everything that decides what the machine does next, except clocks and limits, so that `bft sim explore` can compare two machines. */
  memory?(): unknown;
}

export interface MachineStatus {
  /** The view in PBFT, the ballot in Multi-Paxos, or the term in Raft. */
  readonly view: number;
  readonly primary: number | null;
  readonly isPrimary: boolean;
  /** During a view change or election: the view or term to enter, and the replicas that have voted for it. */
  readonly viewChange: { readonly view: number; readonly votes: readonly number[] } | null;
  readonly lastExecuted: number;
  /** h and H of §4.2. The log covers the sequence numbers between them. */
  readonly lowWaterMark: number;
  readonly highWaterMark: number;
  readonly queued: number;
  /** Up to `NAMES_SHOWN` requests that this replica has not executed yet, oldest first. */
  readonly waiting: readonly RequestName[];
  /** The new view named in each replica's latest view-change message (§4.4). */
  readonly wants: readonly { readonly replica: number; readonly view: number }[];
  /** The votes for the latest unstable checkpoints (at most `CHECKPOINTS_SHOWN`), in order of sequence number. */
  readonly checkpointVotes: readonly { readonly seq: number; readonly replicas: readonly number[] }[];
  readonly checkpoint: { readonly seq: number; readonly stateDigest: string };
  /** Not null if the replica lost its disk and has not joined again. `until` is null, except in the answers of earlier versions. */
  readonly abstaining: { readonly until: number | null } | null;
  /** The progress of the current state transfer, or null. `missing` is null if the replica cannot know how much is left. */
  readonly transfer: { readonly seq: number; readonly fetched: number; readonly missing: number | null } | null;
  /** Up to `SLOTS_SHOWN` of the latest slots, in order of sequence number. */
  readonly slots: readonly SlotStatus[];
  readonly quorum: number;
  readonly retained: Retained;
}

/** The progress of one sequence number (§4.2). If there is only one round of votes, `prepares` is empty or equal to `commits`. */
export interface SlotStatus {
  readonly seq: number;
  /** The view of the votes. For a committed batch, the view in which it committed. */
  readonly view: number;
  readonly digest: string | null;
  readonly requests: number;
  readonly operations: number;
  readonly contains: readonly RequestName[];
  readonly prePrepared: boolean;
  /** The replicas that have voted in the prepare phase. The primary's pre-prepare counts as its vote. */
  readonly prepares: readonly number[];
  readonly prepared: boolean;
  readonly commits: readonly number[];
  readonly committed: boolean;
  readonly executed: boolean;
  /** Replicas that voted for another digest at this sequence number. Either they are lying, or the primary lied to them. */
  readonly contrary: readonly number[];
}

export const SLOTS_SHOWN = 32;
export const NAMES_SHOWN = 32;
export const CHECKPOINTS_SHOWN = 4;

/** The client and the timestamp identify a request, because a client uses each timestamp only once. */
export type RequestName = Readonly<{ client: number; timestamp: number }>;
