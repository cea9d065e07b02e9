export { type Placed, processOf } from "./arrange.ts";
export { buildChart, chartOfRows } from "./build.ts";
export { UNKNOWN, withFates } from "./collect.ts";
export { inOwnWords } from "./pairing.ts";
export {
  type ChartFacts,
  type EventOf,
  type Replay,
  requestIn,
  requestsByKey,
  type Selection,
  SLOTS_MAX,
  type TraceContents,
} from "./selection.ts";
