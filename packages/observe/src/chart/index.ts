export { type Placed, processOf } from "./arrange.js";
export { buildChart, chartOfRows } from "./build.js";
export { UNKNOWN, withFates } from "./collect.js";
export { inOwnWords } from "./pairing.js";
export {
  type ChartFacts,
  type EventOf,
  type Replay,
  requestIn,
  requestsByKey,
  type Selection,
  SLOTS_MAX,
  type TraceContents,
} from "./selection.js";
