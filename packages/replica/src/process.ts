/** The entry point for replica processes. It is separate, so that short commands don't load this code. */
export { readCode } from "./cluster/custom-module.js";
export { ClusterPaths } from "./cluster/paths.js";
export { changedFault } from "./replica/link-control.js";
export type { BehaviourContext, LocalSettings, ReplicaProcessOptions } from "./replica/options.js";
export type { ReplicaProcess } from "./replica/replica-process.js";
export { openReplica, runReplica, textLog } from "./replica/run-replica.js";
