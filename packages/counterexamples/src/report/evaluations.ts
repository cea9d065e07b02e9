import type { MessageFields } from "../recording/notes.ts";
import type { Quote } from "./counterexample.ts";

// What a tracer notes about the rules of a user's protocol.

/**
 * What a report can ask about. With `skip`, the rules leave something undone, and with `wait`, they restart a timer.
 */
export type RuleAction = "tell" | "execute" | "write" | "accept" | "refuse" | "skip" | "commit" | "wait";

/** A statement in a user's file, whose quote ends in `lastLine`. An editor in the current folder can open `path`. */
export type QuotedSource = Required<Pick<Quote, "file" | "line" | "code" | "breaks">> &
  Readonly<{ path: string; lastLine: number }>;

export function placeOf(source: Pick<Quote, "file" | "line"> | null | undefined): string {
  return `${source?.file}:${source?.line}`;
}

/** A statement of a protocol, as it has run once. */
export interface Evaluation {
  /** The same for all evaluations of one statement. */
  readonly index: number;
  /** Null if the statement is not in the user's files. */
  source(): QuotedSource | null;
  /**
   * A `choice` compares, selects or counts, and `plain` only passes a value on. `volatile` is a variable that outlives
   * the step, but not a restart.
   */
  readonly role: "condition" | "choice" | "plain" | "volatile";
  readonly value: unknown;
  /** The variable of its loop, or the first argument of its function. */
  readonly subject: unknown;
  /** The fields of the memory that it has read. */
  readonly fields: ReadonlyMap<string, unknown>;
  /** The statements that have set the variables which it reads, and the returns of the functions that it calls. */
  readonly inputs: readonly Evaluation[];
  /** The statement that has last written each field of the memory which it reads. */
  readonly writers: ReadonlyMap<string, Evaluation>;
  /** For the fields that it reads, and that were last written in an earlier view: that view. */
  readonly stale: ReadonlyMap<string, number>;
  /** The same for the timers that it asks. */
  readonly oldTimers: ReadonlyMap<string, number>;
  /** The fields of the memory that it changes, with their new values. */
  readonly written: ReadonlyMap<string, unknown>;
  /** Those of them in which it clears a value, lowers a number, or drops the end of a list. */
  readonly erased: ReadonlySet<string>;
  /** The ways in which it, its operands and its writes have gone. No other statement has the same strings. */
  readonly outcomes: ReadonlySet<string>;
  /** Its comparisons of numbers or digests, in the order of time. */
  readonly comparisons: readonly Comparison[];
  /** The statement that has called its function. */
  readonly caller: Evaluation | undefined;
  /** The conditions under which it stands. */
  readonly conditions: readonly Evaluation[];
  /** The early returns before it that were not taken. */
  readonly guards: readonly Evaluation[];
  /** The conditions in the functions that it calls. */
  readonly tests: readonly Evaluation[];
  /** True if it has asked a timer, itself or in a function that it calls. */
  readonly isTimed: boolean;
}

/** A comparison, as it has run once. The codes are those of the bundler, which can rename a variable. */
export interface Comparison {
  /** The same for all runs of one comparison. */
  readonly position: number;
  /** One of the `outcomes` of its statement. */
  readonly outcome: string;
  readonly leftCode: string;
  readonly operator: string;
  readonly rightCode: string;
  readonly left: unknown;
  readonly right: unknown;
}

/** What a protocol's rules have done, or have not done (`skip`), with the statement that is responsible. */
export interface RuleCall {
  /** The kind of the message, the field, the timer, or the committed round. */
  readonly name: string;
  /**
   * With `pass`, a condition that can skip something has let the rules go on. With `run`, the rule `name` begins,
   * which is `advance` or `onMessage`. With `lack`, the rules have too few messages, and with `fetch`, they don't have
   * the batch whose digest is `name`. Each statement that has run is an `evaluate`.
   */
  readonly did: RuleAction | "pass" | "run" | "lack" | "fetch" | "evaluate";
  /** For `lack`. */
  readonly shortage?: Shortage;
  /**
   * For `tell`, the message. For `execute`, its `seq`. For `wait`, the timer's `round`, and the one `before`.
   * If the timer only goes on into a later view, `runsOn`. For `refuse`, the seat that the message is `from`.
   */
  readonly about?: MessageFields | undefined;
  /** The statement, and those that have called its function. */
  readonly stack: readonly Evaluation[];
  /** For a commit: all that the rules have evaluated on their way to it. */
  readonly before?: readonly Evaluation[];
}

/** A call of `certificate` or `heard` that has come up short. It names replicas by their seats, as the rules do. */
export interface Shortage {
  /** The seat of the replica that asks. */
  readonly seat: number;
  /** What the messages must say, with their `kind`. */
  readonly fields: MessageFields;
  /** Those whose messages count. Call it only after the run. */
  senders(): readonly number[];
  /** The least number or stake that is enough, or the name of the certificate. */
  readonly needs: number | string;
  /** True if the call has left fields open. Another line usually asks for just this ballot. */
  readonly isBroad?: boolean;
}
