export * from "./base/bytes.js";
export * from "./base/collections.js";
export * from "./base/ids.js";
export * from "./base/invariant.js";
export * from "./base/leaders.js";
export * from "./base/messages.js";
export { nearest } from "./base/nearest.js";
export * from "./base/quorum.js";
export * from "./base/stake-lists.js";
export * from "./base/stakes.js";
export * from "./base/wire/cbor.js";
export * from "./base/wire/link-limits.js";
export {
  capital,
  idRanges,
  isLongAndUnescaped,
  isWireText,
  jsonIn,
  listed,
  plural,
  quoted,
  replicaList,
  replicasDo,
  SEARCHED_LENGTH_MIN,
  utf8Length,
} from "./base/wire/text.js";
export * from "./runtime/machine.js";
export type { Link } from "./runtime/one-file/declared.js";
export { ADDED, evidenceKind, relayKind } from "./runtime/one-file/duties/declaration.js";
export { fieldOf as keptField } from "./runtime/one-file/duties/pool.js";
export type { RuntimeProtocol } from "./runtime/one-file/expanded.js";
export { adviceAbout, type IgnoredField, ignoredFieldOf, ignoredRuleOf, RULE_NAMES } from "./runtime/one-file/fields.js";
export type { ReplicaState } from "./runtime/one-file/interface.js";
export { type AnyBlock, blockOf } from "./runtime/one-file/links/block.js";
export { Dag } from "./runtime/one-file/links/dag.js";
export { FETCH_TIMER } from "./runtime/one-file/links/messages.js";
export { areAlike, enoughOf, type Filter, serves, type Tally, talliesOf } from "./runtime/one-file/replica/heard.js";
export { Interpreter, type Kinds, kindsOf } from "./runtime/one-file/replica/interpreter.js";
export type { PackedCertificate, ProtocolMessage } from "./runtime/one-file/replica/messages.js";
export { isRuntimeTimer } from "./runtime/one-file/replica/runtime.js";
export { STATUS_TIMER, Timers, timerKind } from "./runtime/one-file/replica/timers.js";
export { BATCH, CERTIFICATE, Certified, canonical, frozen, pack } from "./runtime/one-file/replica/values.js";
export { inOrder, mismatchIn } from "./runtime/one-file/table/check.js";
export {
  type FieldType,
  LINK,
  linkedKindsOf,
  type MessageTable,
  type RecordType,
  withoutNull,
} from "./runtime/one-file/table/table.js";
export {
  type Thresholds,
  thresholdsOf,
  type VotesToDecide,
  votesAsDeclared,
  votesToDecide,
} from "./runtime/one-file/thresholds.js";
export { loadAsAttachment } from "./runtime/replication/active-clients.js";
export { agreedTime } from "./runtime/replication/agreed-time.js";
export { EMPTY_DIGEST, makeValue, noOp, readBatch, readValue, type Value } from "./runtime/replication/batch.js";
export { CallQueue, type CallRequest } from "./runtime/replication/call-queue.js";
export { Client } from "./runtime/replication/client.js";
export type * from "./runtime/replication/client-types.js";
export { largestBatch, type ReplicaConfig, windowOf } from "./runtime/replication/config.js";
export {
  epochOf,
  HUGE_VIEW,
  joinerId,
  joinerIn,
  VIEWS_PER_EPOCH,
  viewInEpoch,
  viewName,
  viewNamed,
  withViewNames,
} from "./runtime/replication/epochs.js";
export * from "./runtime/replication/explanations.js";
export { HeldStates } from "./runtime/replication/held-states.js";
export { memoryBound } from "./runtime/replication/memory-bounds.js";
export { doubtAboutKinds, messageKindOf, whyNoMessageKinds } from "./runtime/replication/message-kinds.js";
export {
  type Claimed,
  type ClientMessage,
  type Command,
  clientCodec,
  type Reply,
  type Request,
  WIRE_LIMITS,
} from "./runtime/replication/messages.js";
export { Pace, type SentRequest } from "./runtime/replication/pace.js";
export { PacedQueue, type TimedCall } from "./runtime/replication/paced-queue.js";
export {
  isCustomModule,
  macRule,
  type Protocol,
  type ProtocolName,
  quorumsIn,
  whyNoStakes,
} from "./runtime/replication/protocol.js";
export {
  isReconfiguration,
  type Reconfiguration,
  readReconfiguration,
  reconfigurationOperation,
  whyNoReconfiguration,
} from "./runtime/replication/reconfiguration.js";
export * from "./runtime/replication/reconfiguration-messages.js";
export { clientCodecWithReconfiguration } from "./runtime/replication/reconfiguring.js";
export { NOTHING_SAVED, RecoveryError, type SavedState } from "./runtime/replication/replica-base.js";
export {
  continuedAfter,
  endOf,
  type InheritedState,
  inheritedStateOf,
  isUsable,
  successorState,
} from "./runtime/replication/replicated-state.js";
export { fairRequests } from "./runtime/replication/request-pool.js";
export { executedCalls, isCrowdedOut, isShared, SESSIONS, sharingSession } from "./runtime/replication/shared-request.js";
export { estimatedTime } from "./runtime/replication/time-estimate.js";
export * from "./runtime/start-up/first-start.js";
export * from "./runtime/start-up/identity.js";
export * from "./runtime/start-up/log.js";
export * from "./runtime/start-up/power-mark.js";
export { NEEDED_RELEASE, NewerError, understands } from "./runtime/start-up/releases.js";
export * from "./runtime/start-up/superblock.js";
export * from "./runtime/trace/events.js";
export * from "./runtime/trace/operation-text.js";
export { type Proposed, type Statement, shortDigest, type ViewChangeClaim } from "./runtime/trace/statements.js";
export * from "./runtime/trace/telling.js";
export * from "./runtime/trace/view-reasons.js";
export * from "./state/service.js";
export * from "./state/service-calls.js";
export { CODE_VERSION_OPERATION, codeIn, codeOperations, isCodeOperation } from "./state/service-code.js";
export { EXECUTION_VERSION, SERVICES } from "./state/services/index.js";
export { keyBytes, keyText, valueBytes, valueText } from "./state/services/kv/bytes.js";
export { hasFullScan } from "./state/services/kv/cut-scans.js";
export { EXPIRING_KEY_LENGTH_MAX } from "./state/services/kv/deadlines.js";
export { type KeysPage, type Multi, type MultiResults, multiText, readMulti, SCANNED_MAX } from "./state/services/kv/kv.js";
export { fitsInt64, isInt64 } from "./state/services/kv/strings.js";
export { markedBy, markOf } from "./state/services/kv/watches.js";
export { contentDigest, decodeNode, encodeLeaf, encodeNode, leavesOf, rootDigest, StoredLeaf } from "./state/store/merkle.js";
export * from "./state/store/store.js";
export {
  type Entry,
  type Leaf,
  type Snapshot,
  sameEntries,
  sizeOf,
  treeOf,
  treeOfLeaves,
  trieAppend,
  trieGet,
} from "./state/store/trie.js";
