export { finished } from "../base/pausable.js";
export { quietPlan } from "../plan/plan.js";
export { simulate } from "../run/simulate.js";
export { tracedRun, writeTranscript } from "../transcript/transcript.js";
export type { Flight } from "../world/world.js";
export { type Order, SimulatedCluster } from "./simulated-cluster.js";
