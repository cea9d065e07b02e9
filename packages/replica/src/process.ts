/** The entry point for replica processes. It is separate, so that short commands don't load this code. */
export { readCode } from "./cluster/custom-module.ts";
export { ClusterPaths } from "./cluster/paths.ts";
export { changedFault } from "./replica/link-control.ts";
export type { BehaviourContext, LocalSettings, ReplicaProcessOptions } from "./replica/options.ts";
export type { ReplicaProcess } from "./replica/replica-process.ts";
export { openReplica, runReplica, textLog } from "./replica/run-replica.ts";
