import type { Signed, TraceEvent } from "@bft/core";
import type { EventOf } from "@bft/observe";
import type { BlockNames, InventedMessage, Move, Place, TimedLie } from "@bft/sim";
import type { ProgramExchange } from "@bft/sim/program";

// What a `Recording` notes about a run.

export type MessageFields = Readonly<Record<string, unknown>>;

/** `tick` counts the steps of all replicas. Unlike the time `at`, it puts all of them in order. */
export interface RecordedMoment {
  readonly tick: number;
  readonly at: number;
}

/** What a replica did with one input. */
export interface RecordedReaction extends RecordedMoment {
  readonly replica: number;
  /** True for the second copy of a twin. */
  readonly isCopy: boolean;
  /** A message from a replica, the name of a timer, or null for anything else. */
  readonly cause: Letter | string | null;
  /** If the cause is a timer: how long it was to run, and how long it has run. A script can fire it early. */
  readonly timer: Readonly<{ ms: number; ranMs: number }> | undefined;
  /** The messages that the machine wanted to send. A liar sends other ones. */
  readonly honest: readonly Signed[];
  /** The replica's memory after the step, if the protocol shows it. */
  readonly remembered: MessageFields | undefined;
  /** Where the replica stands after the step. Unknown for programs. */
  readonly place: Readonly<{ seq: number; view: number; leader: number | null }> | undefined;
}

/** A message from a replica, however often it was sent or forwarded. Its moment is that of the first time. */
export interface Letter extends RecordedMoment {
  readonly from: number;
  readonly signed: Signed;
  /** Null if a script has written the message for a liar. */
  readonly reaction: RecordedReaction | null;
  /** False if the sender's machine has never wanted to send this. */
  readonly isHonest: boolean;
  /** Only for the messages of programs in other languages. */
  readonly program: ReportedMessage | undefined;
  /** True if the sender's machine has addressed it to all replicas. */
  readonly isBroadcast: boolean;
  /** The tick at which its sender has first addressed it to all, if it went only to some at first. */
  widenedAt?: number;
  /** The tick at which its sender has last sent it. */
  lastSent: number;
  readonly to: Set<number>;
  /** The time at which it is first due at each replica, unless the network loses it. */
  readonly due: Map<number, number>;
  /** The tick at which each replica first took it. */
  readonly taken: Map<number, number>;
  /** The same, and also the first tick after each of that replica's restarts. */
  readonly takings: Map<number, number[]>;
  /** Why the network has last lost a copy for each replica, such as `the link is cut`. */
  readonly lost: Map<number, string>;
  /** The latest reason for which each replica has dropped it. */
  readonly dropped: Map<number, string>;
}

/** What is known of a program's message. */
export interface ReportedMessage extends Place {
  /** The value for which the program has reported this vote, or null. */
  readonly value: string | null;
  /** The name of the lie, if the message is one. */
  readonly lie: string | undefined;
  /** Only if bft has invented that lie. */
  readonly invention: InventedMessage<Place> | undefined;
  readonly blocks: BlockNames;
}

export interface RecordedExecution extends RecordedMoment, Pick<EventOf<"executed">, "replica" | "seq" | "digest" | "requests"> {
  /** What a protocol of one file has given to `execute` as `because`. */
  readonly proof?: unknown;
  readonly reaction: RecordedReaction | null;
}

/** A message has started a timer of a correct replica anew, while that timer was running. */
export interface Restart extends RecordedMoment {
  readonly replica: number;
  readonly timer: string;
  readonly ms: number;
  readonly cause: Letter;
  /** How often this timer has fired before. */
  readonly firings: number;
}

/** A lie that a line of the adversary has told after the faults, in one of its turns. */
export interface ToldMove extends RecordedMoment {
  readonly move: Move & TimedLie;
  readonly turn: number;
  readonly letter: Letter;
  readonly receiver: number;
}

/** The first and the last step in which a replica's rules have asked for one batch in vain. */
export type BatchMiss = Readonly<{ replica: number; digest: string; first: number; last: number }>;

export type Noted = TraceEvent & RecordedMoment;

/** A line that a program has read. A liar's questions about a step have the tick after it. */
export type RecordedExchange = ProgramExchange & RecordedMoment;
