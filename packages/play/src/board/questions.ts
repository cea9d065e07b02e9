import type { Story } from "@bft/sim";
import type { BoardMove, Difference, Guide, Inspection, Judgement, Opening, Picture } from "@bft/sim/board";

// What the page asks its worker, and what that answers.

/** How a board begins: with a transcript, or with two requests. */
export type Setup =
  | Readonly<{ text: string; judgement?: Judgement | undefined }>
  | (Opening & Readonly<{ guide?: Guide | undefined }>);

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
  readonly judgement?: Judgement | undefined;
}

export interface Answers {
  readonly picture: Readonly<{ picture: Picture; difference: Difference | null; inspection: Inspection | null }>;
  readonly judgement: Judgement | undefined;
  readonly story: Story | null;
  readonly transcript: string;
}

export type Reply = Readonly<{ answer: Answers[keyof Answers] } | { error: string }>;
