import type { ClientId, Digest, Principal, ReplicaId, SeqNum } from "../base/ids.ts";
import type { MessageBase, Signed, SignedOf } from "../base/messages.ts";
import type { Snapshot } from "../state/store/trie.ts";
import type { Value } from "./classic/interface.ts";
import type { ReplicaState } from "./one-file/interface.ts";
import type { HeldStates } from "./replication/held-states.ts";
import type { DagBlock, DagGrounds, ReportEffect, Retained } from "./trace/events.ts";

export type { ExecutedRequest } from "./trace/events.ts";

/** The first input is always `start`, which occurs only once. */
export type Input<M extends MessageBase = MessageBase> = Readonly<
  | { kind: "start" }
  /** `via` is the authenticated peer that delivered the message: the signer, or a replica that relayed it. */
  | { kind: "message"; signed: SignedOf<M>; via: Principal }
  | { kind: "timer-fired"; timer: string }
>;

/** The driver fires this timer before a planned stop, so that a leader can let another replica take over. */
export const HAND_OVER_TIMER = "hand-over";

/** The driver carries out the effects in order. Some only inform people, traces and checkers. */
export type Effect<M extends MessageBase = MessageBase> = Readonly<
  /**
   * The driver writes the record before it sends any later message.
   * `sync` can be false if a quorum already has the record's data.
   */
  | { kind: "persist"; record: Uint8Array; sync: boolean }
  | { kind: "send"; to: ReplicaId; signed: SignedOf<M> }
  | { kind: "broadcast"; signed: SignedOf<M> }
  | { kind: "reply"; to: ClientId; signed: SignedOf<M> }
  /** Only for traces: a message that a replica tells nobody but itself, such as a leader's own vote. */
  | { kind: "told-itself"; own: SignedOf<M> }
  /** Restarts the timer if it is already running. */
  | { kind: "start-timer"; timer: string; delayMs: number }
  | { kind: "cancel-timer"; timer: string }
  | ReportEffect
  | SavedCheckpoint
  | { kind: "dropped"; from: Principal; message: M["kind"]; reason: string }
  /** A new cluster continues this one (replication/reconfiguration.ts). The driver then replaces the machine. */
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
  /**
   * True if the earlier records don't lead to this state.
   * The state must then be durable before any later message is sent. Raft's snapshots don't set this flag.
   */
  readonly isFetched?: boolean;
}

/** A message that has been neither decoded nor verified. */
export type Encoded = Pick<Signed, "signer" | "payload" | "attachment">;

/** The kinds of messages that a replica would send, and whether it would execute, enter a view or start a timer. */
export type Rehearsal = Readonly<{ kinds: readonly string[]; advances: boolean }>;

/** Who has delivered a message, and its encoding. */
export type Arrival = Readonly<{ via: Principal; payload: Uint8Array }>;

/** A replica as a pure, synchronous machine: no clock, randomness or I/O. It throws only on a bug. */
export interface Machine<M extends MessageBase = MessageBase> {
  reasonToLeaveUnread?(via: Principal, encoded: Encoded): Readonly<{ message: M["kind"]; reason: string }> | null;
  /** Called before the signature is checked. Has no side effects. With `arrival`, it can drop more requests. */
  reasonToDrop(from: Principal, message: M, arrival?: Arrival): string | null;
  step(input: Input<M>): readonly Effect<M>[];
  inspect(): MachineStatus;
  /** The replicated state. The service's keys begin with `s/`. */
  state(): Snapshot;
  /** The states that backups have asked for. */
  readonly held?: HeldStates;
  /**
   * Everything that decides what the machine does next, except clocks and limits.
   * `bft sim explore` compares machines by it.
   */
  memory?(): unknown;
  /** What a protocol of one file remembers, by the names in its code. It leaves out the slots of executed numbers. */
  remembered?(): Readonly<Record<string, unknown>> | undefined;
  /**
   * What a protocol of one file would do if it remembered these values, and the timer fired, if any.
   * Nothing is sent or saved. But variables outside of `remember()` keep their changes, so call this only at the end
   * of a run.
   */
  rehearse?(values: Readonly<Record<string, unknown>>, timer: string | null): Rehearsal | undefined;
  /** The message with which a protocol of one file has justified this execution, while the replica keeps it. */
  proofOf?(seq: SeqNum): unknown;
  /** For reports: whether a file's rules have ever read `quorum`, and the batches that their last run has lacked. */
  askedByRules?(): Readonly<{ quorum: boolean; batches: readonly string[] }> | undefined;
  /** What the invariants of a protocol of one file see. Undefined while the replica must not vote. */
  forInvariants?(): Readonly<{ epoch: number; state: ReplicaState }> | undefined;
}

export interface MachineStatus {
  /** The view in PBFT, the ballot in Multi-Paxos, or the term in Raft. */
  readonly view: number;
  readonly primary: number | null;
  readonly isPrimary: boolean;
  /** During a view change or election: the view to enter, and its voters. */
  readonly viewChange: { readonly view: number; readonly votes: readonly number[] } | null;
  readonly lastExecuted: number;
  /** The replica accepts sequence numbers between these two marks, which §4.2 calls h and H. */
  readonly lowWaterMark: number;
  readonly highWaterMark: number;
  readonly queued: number;
  /** Up to `NAMES_SHOWN` requests that this replica has not executed yet, oldest first. */
  readonly waiting: readonly RequestName[];
  /** The new view named in each replica's latest view-change message (§4.4). */
  readonly wants: readonly { readonly replica: number; readonly view: number }[];
  /** The votes for up to `CHECKPOINTS_SHOWN` of the latest unstable checkpoints, in ascending order. */
  readonly checkpointVotes: readonly { readonly seq: number; readonly replicas: readonly number[] }[];
  readonly checkpoint: { readonly seq: number; readonly stateDigest: string };
  /** Set if the replica has lost its disk and has not joined again. Only earlier releases give `until` a value. */
  readonly abstaining: { readonly until: number | null } | null;
  /**
   * Only while a cluster of an earlier release still follows the rules of that release: the replicas that have not
   * been upgraded yet (earlier-releases/upgrade.ts).
   */
  readonly notUpgraded?: readonly number[];
  /** `missing` is null if the replica cannot know how much of the state is left. */
  readonly transfer: { readonly seq: number; readonly fetched: number; readonly missing: number | null } | null;
  /** Up to `SLOTS_SHOWN` of the latest slots, in ascending order. */
  readonly slots: readonly SlotStatus[];
  readonly quorum: number;
  readonly retained: Retained;
  /** Only if the protocol has links. */
  readonly dag?: DagStatus;
  /** Only if the protocol names its leaders in advance. */
  readonly turn?: Turn | undefined;
  /** Only for a classic. */
  readonly instance?: InstanceStatus;
}

/** The latest instance that a replica has begun, or number 0. After a restart, the replica knows only the number. */
export interface InstanceStatus {
  readonly number: number;
  readonly round: number;
  readonly input: Value | null;
  readonly outputs: readonly (Value | null)[];
}

/** The next sequence number or view that a replica leads. It can be the current one. */
export interface Turn {
  readonly unit: "seq" | "view";
  readonly at: number;
}

/** The latest rounds of a replica's DAG, as far as it has seen them since it started. */
export interface DagStatus {
  /** In large clusters, their `links` are empty. */
  readonly blocks: readonly DagBlock[];
  readonly leaders: readonly DagLeader[];
}

/** What has become of a round's leader. `block` is null unless it is committed. */
export interface DagLeader {
  readonly round: number;
  readonly leader: number;
  readonly state: "committed" | "skipped" | "undecided";
  readonly block: string | null;
  /** Missing if the protocol gives none, or if the replica has learnt the decision from others. */
  readonly grounds?: DagGrounds | undefined;
}

/**
 * The progress of one sequence number (§4.2).
 * If there is only one round of votes, `prepares` is empty or equal to `commits`.
 */
export interface SlotStatus {
  readonly seq: number;
  /** The view of the votes below. For a committed batch, this is the view in which it committed. */
  readonly view: number;
  readonly digest: string | null;
  readonly requests: number;
  readonly operations: number;
  readonly contains: readonly RequestName[];
  readonly prePrepared: boolean;
  /** The primary's pre-prepare counts as its vote. */
  readonly prepares: readonly number[];
  readonly prepared: boolean;
  readonly commits: readonly number[];
  readonly committed: boolean;
  readonly executed: boolean;
  /** Replicas that voted for another digest. Either they are lying, or the primary lied to them. */
  readonly contrary: readonly number[];
}

export const SLOTS_SHOWN = 32;
export const NAMES_SHOWN = 32;
export const CHECKPOINTS_SHOWN = 4;

export type RequestName = Readonly<{ client: number; timestamp: number }>;
