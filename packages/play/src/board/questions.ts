import type { Counterexample } from "@bft/counterexamples";
import type {
  BoardJudgement,
  BoardMove,
  BoardOpening,
  BoardPicture,
  CellInspection,
  Guide,
  RunDifference,
} from "@bft/counterexamples/board";

// What the page asks its worker, and what that answers.

/** How a board begins: with a transcript, or with two requests. */
export type Setup =
  Readonly<{ text: string; judgement?: BoardJudgement | undefined }> | (BoardOpening & Readonly<{ guide?: Guide | undefined }>);

/** A cell of the board. `message` is null in the row of executions. */
export type Place = Readonly<{ view: number; message: string | null; label: string; replica: number }>;

export interface Question<Kind extends keyof Answers = keyof Answers> {
  readonly kind: Kind;
  readonly setup: Setup;
  readonly moves: readonly BoardMove[];
  /** The answer says where the run departs from that of the same moves on this board. */
  readonly rival?: Setup | undefined;
  readonly place?: Place | null;
  /** That of these moves, if an earlier answer has given it. */
  readonly judgement?: BoardJudgement | undefined;
}

export interface Answers {
  readonly picture: Readonly<{ picture: BoardPicture; difference: RunDifference | null; inspection: CellInspection | null }>;
  readonly judgement: BoardJudgement | undefined;
  readonly story: Counterexample | null;
  readonly transcript: string;
}

export type Reply = Readonly<{ answer: Answers[keyof Answers] } | { error: string }>;
