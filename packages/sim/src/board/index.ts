export { Board, Position, whyNoBoard } from "./board.js";
export { isSlowToJudge, type Judgement } from "./cutoff.js";
export type { BoardMove } from "./moves.js";
export { type Opening, openingText } from "./opening.js";
export type * from "./picture.js";
export { violationName } from "./verdict.js";
