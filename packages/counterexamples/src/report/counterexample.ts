import type { Harm, Violation } from "@bft/observe";
import type { Grid, Words } from "@bft/observe/account";

export type { Grid, Row, Tone, Words } from "@bft/observe/account";

/** A violation, told as a headline, a picture and sentences. It is plain data, for the terminal, JSON and the page. */
export interface Counterexample {
  /** The protocol's title. */
  readonly title: string;
  /** The sequence number that the report is about. */
  readonly seq: number;
  readonly replicas: number;
  readonly liars: readonly number[];
  /** The names of the batches that the report is about. The page gives each one a colour. */
  readonly batches: readonly string[];
  /** Null if the run ends at an invariant or at a limit. */
  readonly harm: Harm | null;
  /** What went wrong, in a user's words. */
  readonly headline: string;
  /** Up to three lines of a user's file, the likeliest first. The scene `lines` has them as sentences. */
  readonly suspects: readonly Suspect[];
  /** Only for a program. */
  readonly decisiveStep?: DecisiveStep;
  /** True if `verdict` says more than the headline and the grid. */
  readonly needsVerdict: boolean;
  readonly grid: Grid;
  /** Set if the grid shows the branches of a chain. No sentences can stand in for that picture. */
  readonly isChain?: true;
  /** If the witness is a loop: the index of the row with the way in, and of the rows that show one turn. Else empty. */
  readonly loopRows: readonly number[];
  /** The views that the cause refers to, the most important first. */
  readonly keyViews: readonly number[];
  /** The sentences of the views once more, for programs that read the JSON. */
  readonly recap: readonly Recap[];
  /** The opening, the views, and last the cause. */
  readonly scenes: readonly ReportSection[];
  readonly violation: Violation;
  /** `violation.what` with the report's names in place of digests. */
  readonly verdict: string;
}

export type ReportVerdict = Pick<Counterexample, "violation" | "needsVerdict" | "verdict">;

/** A sentence of the story by views. */
export interface Recap extends Words {
  readonly view: number | null;
  readonly isVital: boolean;
}

export interface ReportSection {
  readonly kind: "opening" | "views" | "cause" | "lines";
  /** For example `view 2`, `rounds 3 to 9` or `fatal`. */
  readonly label: string;
  readonly beats: readonly Beat[];
}

/** A sentence, and the messages and replicas that the page draws for it. */
export interface Beat extends Words {
  /** Set if the beat is a line of the protocol's file. */
  readonly quote?: Quote;
  /** Set if the report's `loopRows` say the same. */
  readonly isDrawn?: true;
  /** Set if the picture shows the same, and the cause doesn't rest on it. A long report can do without. */
  readonly isOptional?: true;
  /** Set if a sentence of the views says the same. */
  readonly isRepeat?: true;
  /** Set if the sentence defines the names of batches. A screen can need only some of them. */
  readonly definitions?: Definitions;
  readonly arrows: readonly Arrow[];
  /** Each replica's state after this beat. */
  readonly cards: readonly Card[];
}

/** What each name of a batch, such as `B`, stands for. */
export type Definitions = Readonly<Record<string, string>>;

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly view: number;
  /** The name of the batch that the message is for. */
  readonly batch: string | null;
  /** False if the message was lost or refused, or came after the receiver had gone on to a later view. */
  readonly isInTime: boolean;
}

export interface Card {
  /** The latest view about which the replica has sent something, such as `round 2`, or `round 2, proposer`. */
  readonly view: string | null;
  readonly remembers: readonly string[];
  /** The name of the batch that it has executed at the report's sequence number. */
  readonly executed: string | null;
  readonly isDown: boolean;
}

/** A line of a protocol's source code. */
export interface Quote {
  /** For example `ibft.ts`. */
  readonly file: string;
  readonly line: number;
  readonly code: string;
  /** What its condition or its expression gave, in the report's words. Null if people can't read that. */
  readonly value: string | null;
  /** The positions in `code` at which the statement goes on into its next line. */
  readonly breaks?: readonly number[];
  /** The part of `code` whose sides `value` gives. */
  readonly focus?: Readonly<{ start: number; end: number }>;
  /** 0 for a suspect's own line. The lines of its context have higher ranks. */
  readonly rank: number;
}

/** A line that might hold the mistake. This is a guess, and no verdict. */
export interface Suspect {
  /** The path from the current folder, or else from the root. */
  readonly file: string;
  readonly line: number;
  readonly why: string;
  /** The line itself, and others behind the same step, in the order of the file. */
  readonly lines: readonly Quote[];
}

/** The step of a program at which to begin debugging. */
export interface DecisiveStep {
  readonly replica: number;
  readonly at: number;
  /** 1 until the replica restarts. */
  readonly start: number;
  /** The lines that the step reads, counted from 1 in each start. They include the replica's messages to itself. */
  readonly inputs: Readonly<{ first: number; last: number }>;
  readonly log: readonly LoggedLine[];
  /** How many lines of the step are missing in the middle of `log`. */
  readonly omitted: number;
  /** False if `log` is a selection of the latest lines up to this step. */
  readonly isLogOfStep: boolean;
}

/** A line of a program's log, shortened, and without control characters. */
export type LoggedLine = Readonly<{ at: number; text: string }>;
