export { Board, BoardPosition, whyNoBoard } from "./board.js";
export { type BoardJudgement, isSlowToJudge } from "./cutoff.js";
export type { BoardMove } from "./moves.js";
export { type BoardOpening, openingText } from "./opening.js";
export type * from "./picture.js";
export { claimedVoterOf } from "./thresholds.js";
export { violationName } from "./verdict.js";
