import type { ClassicFields, ClassicSize, Problem, Value } from "./interface.ts";

/** The sender of each broadcast. */
export const SENDER = 0;

/** What ends a round: a clock, `waitsFor`, or nothing, because there are no rounds. */
export type Timing = "synchronous rounds" | "asynchronous rounds" | "no rounds";

/** The content of one field of a message. */
export type FieldValue = ClassicFields[keyof ClassicFields];

/** A message of a classic. As a pattern, it can lack fields. */
export interface ClassicMessage {
  readonly kind: string;
  readonly [field: string]: FieldValue;
}

/** The way from one replica to another in one round. Rounds count on through all phases. Without rounds: 0. */
export interface Passage {
  readonly round: number;
  readonly from: number;
  readonly to: number;
}

/** A message on its way. */
export interface Told extends Passage {
  readonly message: ClassicMessage;
}

/** One toss of a replica's coin, at the end of `round`. Round 0 is the start. */
export interface Toss {
  readonly round: number;
  readonly replica: number;
  readonly value: Value;
}

/** One output of a replica, at the end of `round`. At the start, and without rounds, that is 0. */
export interface Output {
  readonly round: number;
  readonly replica: number;
  readonly value: Value | null;
}

/** How an instance begins. */
export interface Opening extends ClassicSize {
  /** The faulty replicas. No promise covers them. */
  readonly liars: readonly number[];
  /** By replica. Null for one that has no input. */
  readonly inputs: readonly (Value | null)[];
}

/** All that the adversary chooses in one instance. The liars say nothing else. */
export interface Attack extends Opening {
  /**
   * With rounds: what the liars tell correct replicas.
   * Without: the first messages to arrive, of liars and others, in order. The rest follow in the order of sending.
   */
  readonly script: readonly Told[];
  /**
   * The messages of correct replicas that arrive after their receiver's round.
   * With synchronous rounds, that breaks the protocol's assumption, so no search tries it.
   */
  readonly missed: readonly Passage[];
  /** A toss that is not listed gives the first of the `values`. */
  readonly coins: readonly Toss[];
  /** With asynchronous rounds: the round after which the run is cut off. Otherwise null. */
  readonly lastRound: number | null;
}

/** Rounds after which all correct replicas are as before them, without a coin. So they can repeat forever. */
export interface Loop {
  readonly first: number;
  readonly last: number;
}

/** What has happened in one instance. */
export interface ClassicRun extends Opening {
  readonly problem: Problem;
  readonly timing: Timing;
  /** Who told whom what, except itself: round by round, or without rounds, in the order of arrival. */
  readonly told: readonly Told[];
  /** What of `told` has not arrived within its round. */
  readonly missed: readonly Passage[];
  readonly coins: readonly Toss[];
  readonly outputs: readonly Output[];
  /** True if no correct replica will take another step unless a liar speaks. */
  readonly isOver: boolean;
  readonly loop: Loop | null;
}
