export type { LiveState } from "./live.js";
export { contentsOf, keyOf } from "./run/contents.js";
export type { Recording } from "./run/recording.js";
export { factsOf } from "./run/run.js";
export { addressOfLevel, TRAITOR_CHAPTER } from "./traitor/address.js";
export { LEVELS } from "./traitor/levels.js";
