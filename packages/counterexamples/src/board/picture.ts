import type { BoardMove, MoveMoment } from "./moves.ts";

// What the board shows. It is plain data, for the page and the terminal.

/** A run with replicas as columns, and with views and kinds of messages as rows. */
export interface BoardPicture {
  readonly title: string;
  /** The protocol's word for a view. */
  readonly viewWord: string;
  /** The protocol's word for a leader. */
  readonly leaderWord: string;
  readonly replicas: number;
  readonly liars: readonly number[];
  /** How each replica ends. */
  readonly endings: readonly ReplicaEnding[];
  /** Chips and executions name a batch by its index here. */
  readonly batches: readonly BoardBatch[];
  readonly views: readonly ViewRows[];
  /** What the picture leaves out. */
  readonly notes: readonly string[];
  readonly verdict: BoardVerdict;
  /** One for each of the player's moves. */
  readonly moves: readonly Listed[];
  /** The lines of the transcript with which the board began. */
  readonly lines: readonly (Listed & Readonly<{ line: number; isOmitted: boolean }>)[];
}

/** For example `Alice` and `set seat Alice`. */
export type BoardBatch = Readonly<{ name: string; operations: string; isEmpty: boolean }>;

/** The batches that a replica has executed at the board's number. It can have two if it has lost its disk. */
export type ReplicaEnding = Readonly<{ executed: readonly number[]; isDown: boolean }>;

export interface BoardVerdict {
  /** Null if all checks hold, or if the verdict is pending. */
  readonly checker: string | null;
  /** What the checker has found, such as `fork`. */
  readonly violation: string | null;
  readonly text: string;
  /** The run goes on beyond the picture, and might still turn out to be a stall. */
  readonly isPending: boolean;
  /** Why the run has no verdict, if the replicas haven't finished, but waiting longer might help. */
  readonly unconfirmed?: string;
  /** The text says what the picture shows. Otherwise a report's headline can say it better. */
  readonly isDrawn: boolean;
}

/** `misfit` says why a move has no effect in this run. */
export type Listed = Readonly<{ text: string; misfit: string | null }>;

export interface ViewRows {
  readonly view: number;
  readonly label: string;
  readonly leader: number | null;
  /** The view is a part of a loop that repeats for ever. */
  readonly isInLoop: boolean;
  readonly rows: readonly BoardRow[];
  /** The index of the row from which on the whole picture is after the faults. Null if a later view has faults. */
  readonly calmFrom: number | null;
  readonly interludes: readonly Interlude[];
}

/** What happens to the replicas before the row with the index `before`, which can be the number of rows. */
export type Interlude = Readonly<{ before: number; incidents: readonly Incident[] }>;

/** A step that no single message explains. A replica `follows` if it leaves a view without a timeout of its own. */
export interface Incident {
  readonly kind: "timeout" | "follows" | "crash" | "restart";
  readonly replica: number;
  /** What the replica does, such as `gives up on view 0`. */
  readonly text: string;
  readonly timer: string | null;
  /** Since the start of the run. */
  readonly seconds: number;
}

export interface BoardRow {
  /** Null in the row of executions. */
  readonly message: string | null;
  /** Unique in its view. A `forward` has one row for each certificate, such as `forward fast`. */
  readonly label: string;
  /** Only a leader sends a `proposal`, or the `announcement` that begins its view. */
  readonly role: "announcement" | "proposal" | "first-vote" | "vote" | "other" | "execution";
  /** All its messages were sent after the faults had ended. */
  readonly isAfterFaults: boolean;
  readonly cells: readonly PictureCell[];
}

/** What one replica gets in one row. `tick` is the step at which the cell shows that replica. */
export interface PictureCell {
  readonly chips: readonly Chip[];
  /** A replica that has lost its disk can execute a second batch. */
  readonly executed: readonly number[];
  /** Null unless the replica collects these messages, and the protocol's table says how many it needs. */
  readonly tally: CellTally | null;
  /** The replica has executed before these messages, and so has no use for them. */
  readonly isOver: boolean;
  /** Why full slots lead to nothing. */
  readonly remark: string | null;
  readonly tick: number;
  readonly moment: MoveMoment;
}

/** The matching votes that a replica has, and those that it needs. */
export interface CellTally {
  /** What the votes are for. */
  readonly batch: number | null;
  readonly isNil: boolean;
  readonly has: number;
  /** One certificate of each size, with the smallest first. */
  readonly goals: readonly Readonly<{ name: string; needs: number }>[];
  /** `has` and `needs` are amounts of stake. */
  readonly isStake: boolean;
  /** Set if the proposal counts as its leader's vote. `from` is null while the replica lacks it. */
  readonly proposal: Readonly<{ from: number | null }> | null;
}

/** A message. With the fate `own`, the column's replica has sent it. */
export interface Chip {
  readonly from: number;
  /** The batch that it proposes, votes for or carries. */
  readonly batch: number | null;
  readonly isLie: boolean;
  /** Set if it has a field `name` with the id of another replica. */
  readonly alias: number | null;
  /** Set if a liar has sent it in the name of that replica, but the protocol goes by the signature. */
  readonly unsignedName: number | null;
  /**
   * A message is `late` if its receiver has gone on, and `coming` if the run ends while it is on its way.
   * It is `resent` if it is lost, but a copy arrives after the faults.
   * A proposal is `unvoted` if it arrives in time, but gets no vote.
   */
  readonly fate: "own" | "arrives" | "unvoted" | "late" | "coming" | "refused" | "lost" | "resent";
  /** It has reached the replica, which has neither refused it nor gone on. */
  readonly isInTime: boolean;
  /** It is one of the votes in its cell's tally. */
  readonly isCounted: boolean;
  /** Why it has no effect, or a late one, such as `lost` or `for Bob`. Null for an ordinary message. */
  readonly why: string | null;
  /** It carries its batch as evidence from an earlier step, and is no vote for it. */
  readonly isReport: boolean;
  /** The receivers of the column's own message, unless it goes to all replicas. */
  readonly sentTo: readonly number[] | null;
  /** If it names no batch, the messages in its certificate, such as `the view-changes of 1, 2, 3`. */
  readonly carries: string | null;
  readonly text: string;
  /** Its other fields, as the protocol's code sees them. */
  readonly fields: string;
  /** What a click does. Null if the rules of the game allow nothing. */
  readonly click: Click | null;
  /** How many other boxes of this link the click changes, because one line of a transcript covers them all. */
  readonly others: number;
}

/** Adds a move, or takes back the one with this index. */
export type Click = Readonly<{ add: BoardMove } | { remove: number }>;

/** One replica at one moment. */
export interface CellInspection {
  readonly title: string;
  /** For example `view 1; has executed nothing`. */
  readonly standing: string;
  /** The facts in `standing`. Null for a liar, and for a replica that is down. */
  readonly position: Readonly<{ view: string; isPast: boolean; executed: number | null }> | null;
  readonly memory: readonly (readonly [field: string, value: string])[];
  readonly waits: readonly string[];
  readonly timers: readonly string[];
  /** False once the faults have ended, and for a liar. */
  readonly canAct: boolean;
  readonly lies: readonly LieForm[];
}

/** One kind of message. A lie has one choice of each question, and so a question without choices rules it out. */
export interface LieForm {
  readonly message: string;
  readonly questions: readonly Readonly<{ label: string; choices: readonly LieChoice[] }>[];
}

/** `words` has one or two fields of a message, as a transcript writes them. */
export type LieChoice = Readonly<{ text: string; words: string }>;

/** The first thing that a replica does in one run, but not in another. */
export interface RunDifference {
  readonly view: number;
  /** Null for an execution. */
  readonly message: string | null;
  readonly replica: number;
  /** The name of the batch that the replica executes, or sends the message for. */
  readonly batch: string | null;
}

/** What a lesson knows about its protocol, beyond the table of messages. */
export interface Guide {
  /** By the names of certificates whose size in the table is not the number of votes that the rules count. */
  readonly thresholds?: Readonly<Record<string, Readonly<{ needs: number; countsProposal: boolean }>>>;
  /** Kinds of messages that get a row in each view, even if nobody sends one. */
  readonly rows?: readonly string[];
  /** The paper's word for a leader. */
  readonly leaderWord?: string;
}
