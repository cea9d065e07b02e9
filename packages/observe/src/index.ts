export { CHECKER_GROUPS, GUARANTEES } from "./checkers/catalogue.js";
export {
  type Checker,
  type ClusterFacts,
  checkerOf,
  type EventKind,
  type EventOf,
  short,
  type Timing,
  type Violation,
  type Witness,
} from "./checkers/checker.js";
export { deliveredOnce, sameDecisions, singleVotes } from "./checkers/decisions.js";
export { type Harm, harmOf, INVARIANT, invariantIn, isLead, riskOf } from "./checkers/harm.js";
export { Knowledge } from "./checkers/knowledge.js";
export { lagMsOf } from "./checkers/liveness.js";
export { orderFrom } from "./checkers/pbft/new-view.js";
export { FLOOD, flood, prompt, tooEarly } from "./checkers/program.js";
export { longestWaitMs } from "./checkers/timing.js";
export { type VoteStatement, votesIn } from "./checkers/votes.js";
export { type InstanceRun, Instances } from "./instances/instances.js";
export { pitfallsIn } from "./instances/pitfalls.js";
export { correctIn } from "./instances/run.js";
export type { InstanceBreach } from "./instances/verdict.js";
export type { Watch } from "./linearizability/budget.js";
export { checkHistory, type LinearizabilityVerdict, STEPS_MAX } from "./linearizability/check.js";
export { type HistoryFile, parseHistory } from "./linearizability/file.js";
export { answered, callsIn, type History, type HistoryOperation, historyOf } from "./linearizability/history.js";
export { type Beginning, ExecutedOrder } from "./linearizability/known-order.js";
export { type Model, modelOf, type State } from "./linearizability/model.js";
export { valueText } from "./linearizability/notation/reader.js";
export { Checks } from "./protocols/checks.js";
export type { ProtocolChecks } from "./protocols/protocol-checks.js";
export { addChecks, checksOf } from "./protocols/registry.js";
