export { areNodesRunning, askNodes, killNodes, startNodes, stopNodes } from "./client.js";
export { type NodeCluster, nodesIn, quorumsOfNodes, sourceOf } from "./config.js";
export { createNodes, type NodesOptions } from "./create.js";
export { evidenceText, forkText } from "./history.js";
export { addressOf } from "./layout.js";
export type { TwinsOutcome } from "./supervisor/twins.js";
export { loadSystem, NODE_NAMES, requireProgram } from "./system.js";
export { mainGroup, type NodesReading, type NodesView, type NodeView } from "./view.js";
export { missingStake } from "./voters.js";
