export { AdminClient, NotOperatorError, type StatusAnswer, UnreachableError, whyUnreachable } from "./admin/client.js";
export { type LinkChange, RIVALS_MAX, readJsonLines, writeJsonLine } from "./admin/protocol.js";
export type { RecentBatch } from "./admin/recent-batch.js";
export {
  POOL_FULL,
  poolDropsOf,
  RECENT_DROP_MS,
  type ReplicaEvent,
  type ReplicaLink,
  type ReplicaStatus,
} from "./admin/status.js";
export { CallError, Calls, canWrite } from "./client/calls.js";
export { ClusterClient, type SubmitOptions, type SubmitOutcome } from "./client/cluster-client.js";
export { type ClientResult, CUT_ADVICE, withCutsMarked } from "./client/cut-answers.js";
export { followExecuted } from "./client/executed.js";
export * from "./client/folder-client.js";
export { clientFile, PROGRAM_NAME, programsElsewhere } from "./client/home.js";
export { NoQuorumError, whyDownNote } from "./client/request-failures.js";
export { changeServiceCode } from "./client/service-upgrade.js";
export {
  CLIENTS_MAX,
  type ClusterConfig,
  DEFAULT_LIMITS,
  DEFAULT_TIMEOUTS,
  isSpread,
  metricsUrl,
  parseClusterConfig,
  publicKeysOf,
  quorumOf,
  quorumsOf,
  ROUND_MS_MAX,
  refuseWithoutLog,
  rulesForClients,
  VERSION_WITH_NODES,
  whyNotRead,
} from "./cluster/config.js";
export * from "./cluster/custom-module.js";
export {
  type ClusterChanges,
  changeCluster,
  clusterExists,
  isOfNodes,
  isOfOneMachine,
  loadCluster,
  replicasIn,
  writeWithCopy,
} from "./cluster/directory.js";
export {
  keepManifestOutOfGit,
  keepNodeOutOfGit,
  keepOperatorOutOfGit,
  keepOutOfGit,
} from "./cluster/git-ignore.js";
export { newInstanceNumber } from "./cluster/instance-numbers.js";
export { keysIn } from "./cluster/keys.js";
export { adoptLiar, keepLiar, keptLiars, type Liar } from "./cluster/liars.js";
export * from "./cluster/new-cluster.js";
export { contentOf, obstacleTo, refuseTaken, removeOwn, shownPath } from "./cluster/own-files.js";
export * from "./cluster/paths.js";
export { foreignFilesIn, makeRoomForCluster, removeCluster } from "./cluster/replace.js";
export {
  buildUserService,
  changedSource,
  initialState,
  isMadeFrom,
  mightCutScans,
  openUserService,
  serviceInUse,
  serviceOf,
  sourcesInUse,
} from "./cluster/service.js";
export { keepSpared, type SparedFiles, sparedIn } from "./cluster/spared.js";
export { ANSWER_TIMEOUT_MS, answerTimeoutOf, answerTimeoutWith, crowdingOf } from "./cluster/timeouts.js";
export {
  type Fork,
  type KeptVerdict,
  keepFork,
  keepInstanceVerdict,
  keepVerdicts,
  keptFork,
  keptInstanceVerdict,
  keptVerdicts,
  type Lineage,
} from "./cluster/verdicts.js";
export { ClusterTrace } from "./collection/cluster-trace.js";
export { collect, type MissingPart, type Wanted } from "./collection/collect.js";
export { dropLifeline, holdLifeline, type Lifeline, openLifeline } from "./control/lifeline.js";
export * from "./control/start-and-stop.js";
export { usableCores } from "./cores.js";
export { traceNow, wallNow } from "./disk/host-clock.js";
export { markAsRebooted } from "./disk/segmented-log.js";
export { readSuperblock } from "./disk/superblock.js";
export { adoptInHostFolders, hasBeenMember, proofOfEnd } from "./earlier-clusters/earlier-clusters.js";
export { convertFormat2 } from "./earlier-releases/format-2/convert.js";
export { crossExamine } from "./evidence/cross-examination.js";
export { EvidenceFolder, type KeptProof, PROOF_BYTES_MAX, type ProofFileVerdict, verifyProofText } from "./evidence/proofs.js";
export {
  addressText,
  bearerOf,
  connected,
  freePorts,
  isLoopback,
  LOOPBACK,
  listening,
  portBusy,
  type SocketServer,
  serveSocket,
  tokenCheck,
  whyTaken,
} from "./ports.js";
export { type ClusterProcess, processesOf } from "./processes/find.js";
export { HeldFile } from "./processes/held-file.js";
export { folderOf, isElsewhere, lockHolder, lookUpProcess, takeLock } from "./processes/lock.js";
export {
  ENGINE,
  otherUserText,
  type ReplayProgress,
  refuseOtherResults,
  replicaProcess,
  resultsDependOn,
  whyStopped,
} from "./processes/process-file.js";
export { requireThreads, whyNoThreads } from "./processes/threads.js";
export * from "./reconfiguration/backup.js";
export * from "./reconfiguration/change-members.js";
export { markKind } from "./recording/format.js";
export * from "./replay/replay.js";
export { type LoggedProgress, loggedProgress } from "./replica/logged-progress.js";
export type { Acknowledged } from "./trace/answers.js";
export { TraceFollower } from "./trace/follower.js";
export { showsLie, showsLieBefore } from "./trace/lies.js";
export { type MergedHeader, mergedHeaderLine, readMerged } from "./trace/merged-file.js";
export { measuredClock } from "./trace/replica-clock.js";
export type { TraceWindow } from "./trace/segments.js";
export type { TraceSummary } from "./trace/trace-reader.js";
