export { type Budget, clockBudget, stopwatch } from "./clock.js";
export { Loop, type Search, type Start, type Thread, UNCONFIRMED_MAX, UNFINISHED_STALL, type UnconfirmedRun } from "./loop.js";
export { type Outcome, type RunOptions, run, serve } from "./run.js";
export { budgetFields, drawSeed, type Missing, matchShards } from "./shards.js";
