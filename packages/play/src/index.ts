export type { LiveState } from "./live.js";
export * from "./run/chart.js";
export { contentsOf, keyOf } from "./run/contents.js";
export type { Recording } from "./run/recording.js";
export { factsOf } from "./run/run.js";
