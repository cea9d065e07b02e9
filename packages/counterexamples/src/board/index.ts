export { Board, BoardPosition, whyNoBoard } from "./board.ts";
export { type BoardJudgement, isSlowToJudge } from "./cutoff.ts";
export type { BoardMove } from "./moves.ts";
export { type BoardOpening, openingText } from "./opening.ts";
export type * from "./picture.ts";
export { claimedVoterOf } from "./thresholds.ts";
export { violationName } from "./verdict.ts";
