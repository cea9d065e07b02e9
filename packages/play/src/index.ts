export { addressOfBoard } from "./board/address.js";
export { captionOf, doubtAbout } from "./board/captions.js";
export { countText, notesOf, wordsBeside } from "./board/cell-words.js";
export {
  attackOn,
  BOARD_LEVELS,
  type BoardLevel,
  guideOf,
  offersMove,
  openingOf,
  RULE_LESSONS,
  wholeOf,
} from "./board/levels.js";
export type { OwnBoard, Retrial } from "./board/own.js";
export type { LiveState } from "./live.js";
export { contentsOf, keyOf } from "./run/contents.js";
export type { Recording } from "./run/recording.js";
export { factsOf } from "./run/run.js";
export { addressOfLevel, TRAITOR_CHAPTER } from "./traitor/address.js";
export { LEVELS } from "./traitor/levels.js";
