import type { Violation } from "../checkers/checker.js";

/** A violation, told in about twenty lines. It is plain data, for the terminal, JSON and the page. */
export interface Story {
  /** The protocol's title. */
  readonly title: string;
  readonly replicas: number;
  readonly liars: readonly number[];
  /** The names of the batches that the story is about. The page gives each one a colour. */
  readonly batches: readonly string[];
  readonly scenes: readonly Scene[];
  readonly violation: Violation;
  /** `violation.what` with the story's names in place of digests, and with long waits in larger units. */
  readonly verdict: string;
}

export interface Scene {
  /** For example `view 2`, `rounds 3 to 9` or `fatal`. */
  readonly label: string;
  readonly beats: readonly Beat[];
}

/** A sentence, and its picture. The text can contain what clients and liars wrote, so escape it. */
export interface Beat {
  readonly text: string;
  readonly tone: Tone;
  readonly arrows: readonly Arrow[];
  /** Each replica's state after this beat. */
  readonly cards: readonly Card[];
}

export type Tone = "plain" | "lie" | "fault" | "decision" | "fatal" | "rule";

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  /** The name of the batch that the message is for. */
  readonly batch: string | null;
  /** False if the message was lost or refused, or came after the receiver had gone on to a later view. */
  readonly isInTime: boolean;
}

export interface Card {
  /** The latest view about which the replica has sent something, such as `round 2`, or `round 2, proposer`. */
  readonly view: string | null;
  readonly remembers: readonly string[];
  /** The name of the batch that it has executed at the story's sequence number. */
  readonly executed: string | null;
  readonly isDown: boolean;
}

/** A line of a protocol's source code. */
export interface Rule {
  /** For example `ibft.ts:75`. */
  readonly place: string;
  readonly code: string;
}

/** A protocol's code has told a message, executed a batch, or used a field of its memory. */
export interface RuleCall {
  readonly did: "tell" | "execute" | "write" | "read";
  /** The kind of the message, or the name of the field. Empty for `execute`. */
  readonly name: string;
  /** Slow the first time for each place. Null if the source is unknown. */
  rule(): Rule | null;
}

/**
 * Returns the calls since the previous time. The driver provides it, because this package cannot read files.
 * A `read` counts only if nothing follows it. Reads are slow to watch, so `wantsReads` is for the next step only.
 */
export type RuleCalls = (wantsReads: boolean) => readonly RuleCall[];
