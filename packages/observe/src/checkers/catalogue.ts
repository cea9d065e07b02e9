// What each checker watches, in a user's words. After a change here, `npm run reference` updates the table in
// docs/reference/checkers.md. `rule` and `protocols` are Markdown, and their links are relative to that page.

/** The description of one checker. It needs a `summary`, a `rule`, or both. */
interface CheckerDescription {
  /** The line that `bft check` prints beside the verdict. */
  readonly summary?: string;
  /** The exact rule, if the summary doesn't say it all. */
  readonly rule?: string;
  /** The protocols that get this checker, unless all do. */
  readonly protocols?: string;
}

type Descriptions = Readonly<Record<string, CheckerDescription>>;

/** The checkers that `bft check` lists first. Most others watch invariants from which these guarantees follow. */
export const GUARANTEES: Descriptions = {
  agreement: {
    summary: "correct replicas execute the same operations",
    rule: "replicas execute the same requests at each sequence number, with the same results. A violation is a fork",
  },
  validity: { summary: "every executed operation came from a client", rule: "replicas execute exactly what a client has sent" },
  "exactly-once": { summary: "each request has only one sequence number", rule: "no request is executed twice" },
  linearizability: {
    summary: "a single server could have given these answers",
    rule: "clients get answers that a single server could have given",
  },
  liveness: {
    summary: "requests get answers",
    rule: "after the faults end, requests get answers, and replicas catch up. A violation is [a stall](../testing/search.md#what-counts-as-a-stall)",
  },
};

const EXECUTION: Descriptions = {
  order: {
    summary: "a replica executes sequence numbers one after the other",
    rule: "a replica executes sequence numbers one after the other, unless it installs a state",
  },
  answered: {
    summary: "replies and answers match what was executed",
    rule: "replicas reply with what they have executed, and clients accept nothing else",
  },
  monotone: {
    summary: "a replica never goes back, not even after a restart",
    rule: "a replica's view, stable checkpoint and last executed sequence number never go back, even after a restart. Only what a lost disk or a power failure has destroyed is excused. `bft check` can't see power failures, so it lets any restart go back to the stable checkpoint; `durability` checks that nothing is lost",
  },
  "checkpoint-equality": {
    summary: "correct replicas have the same state at each checkpoint",
    rule: "replicas have the same state at each checkpoint",
  },
  "final-refusals": {
    rule: "if the replicas have refused an operator's reconfiguration or change of the service's code, they also refuse its repetition",
  },
  "bounded-memory": { summary: "a replica's memory stays within its limits" },
  broke: {
    summary: "no replica stops because of an error",
    rule: "no replica stops because of an error, and your protocol throws none on a correct replica's message. `bft check` prints `no-internal-error`",
  },
  "lost-disk": {
    summary: "a replica that lost its disk waits before it votes again",
    rule: "a replica that has lost its disk votes only in a later epoch",
    protocols: "all but programs, and modules without certificates",
  },
};

const VOTES: Descriptions = {
  contradictions: {
    rule: "in each phase, a replica proposes or votes for only one batch per view and sequence number",
    protocols: "[one-file protocols](../protocols/from-a-paper.md)",
  },
  agreements: {
    rule: "a replica casts its second vote only after a quorum has cast the first. Unlike `agreement`, this is about votes, not executions",
    protocols: "one-file protocols with two kinds of votes",
  },
  decisions: {
    rule: "a replica executes a batch only after a quorum of second votes, or on a fast path; and only one batch per sequence number gets such a quorum",
    protocols: "one-file protocols with two kinds of votes",
  },
  finality: {
    rule: "once a batch is decided, no quorum votes for another one at its sequence number in a later view. All liars count as voters",
    protocols: "one-file protocols",
  },
  "same-leaders": {
    summary: "correct replicas commit and skip the same leaders",
    rule: "in each round, all replicas commit the same block of the leader, or all skip it",
    protocols: "[DAGs](../protocols/idioms.md#dags)",
  },
  "one-block": {
    summary: "a correct replica makes one block in a round",
    rule: "a replica makes one block in a round, even after a restart",
    protocols: "DAGs",
  },
  locks: {
    rule: "a replica that has precommitted a batch prevotes another only if a quorum has prevoted that one since",
    protocols: "Tendermint",
  },
  equivocation: {
    summary: "a correct replica never sends two conflicting messages",
    rule: "a replica never sends two conflicting proposals or votes. `bft check` prints `honest-votes`",
    protocols: "PBFT, [programs](../engines/adapters.md) that report votes",
  },
  certificates: {
    summary: "at most one batch is prepared in a view, for each sequence number",
    rule: "at most one batch is prepared per view and sequence number, and at most one is committed per sequence number",
    protocols: "PBFT",
  },
  proof: {
    summary: "a replica commits and executes only with a quorum of votes",
    rule: "a replica commits, executes or accepts a state only with a quorum of votes",
    protocols: "PBFT",
  },
  "carry-over": {
    summary: "a view change keeps what might have been executed",
    rule: "a view-change includes each batch that its sender has voted to commit, and no later view votes against a committed batch",
    protocols: "PBFT",
  },
  "new-view": {
    summary: "a new view follows from a quorum of view-changes",
    rule: "a new view follows from a quorum of view-changes that were really sent",
    protocols: "PBFT",
  },
  evidence: {
    summary: "no proof of a lie accuses a correct replica",
    rule: "no [proof of a lie](../clusters/inspect.md#prove-a-lie) accuses a correct replica",
    protocols: "PBFT, Raft, Multi-Paxos",
  },
  "one-leader": { summary: "a term or ballot has at most one leader", protocols: "Raft, Multi-Paxos" },
  promises: {
    summary: "a replica keeps what it promised in an election",
    rule: "a replica votes for one candidate per term, and keeps what it has promised in an election",
    protocols: "Raft, Multi-Paxos",
  },
  "one-value": {
    summary: "a leader proposes one batch for each sequence number",
    rule: "a leader proposes only one batch for each sequence number",
    protocols: "Raft, Multi-Paxos",
  },
  "log-matching": {
    summary: "a replica accepts only what its leader proposed",
    rule: "a replica accepts only what its leader has proposed",
    protocols: "Raft, Multi-Paxos",
  },
  "leader-completeness": { rule: "a later leader proposes what was chosen before", protocols: "Raft, Multi-Paxos" },
  majority: { rule: "no replica executes a batch before a majority has accepted it", protocols: "Raft, Multi-Paxos" },
  "delivered-once": {
    rule: "no replica delivers a block that it already has",
    protocols: "programs that declare `deliversOnce`",
  },
  chain: { rule: "each decided block extends the one before it", protocols: "programs that report the parents of their blocks" },
  "too-early": { rule: "no replica executes a request before a quorum can have heard of it", protocols: "programs" },
};

const TIME: Descriptions = {
  "bounded-wait": { rule: "answers arrive within [a bound](../start/guarantees.md), whatever f liars and other clients do" },
  "needless-view-change": { rule: "no correct primary is replaced" },
  "slow-primary": { rule: "backups replace a primary that is slow but not busy", protocols: "PBFT" },
  prompt: {
    rule: "a single faulty replica doesn't hold up the answers",
    protocols: "some tests of [`bft grade`](../course/README.md)",
  },
};

const SIMULATED: Descriptions = {
  refusals: { rule: "no replica refuses a correct replica's message for a reason that proves a fault" },
  "client-order": { rule: "requests that a client wants in order are executed in that order" },
  "not-executed": { rule: 'a call that has failed as "not executed" never executes' },
  "live-at-end": { rule: "if the last line of a script asks for it, each request has its answer although the faults last" },
  "frame-limit": { rule: "every message fits into a frame. Simulated links have the frames and queues of real ones" },
  "signature-checks": { rule: "the checks that one replica causes another grow only with time and with the executed batches" },
  "log-bytes": {
    rule: "between two executions or timeouts, one replica's messages add at most two windows of batches to the log of another, unless the sender is correct and in a later view",
  },
  "power-failure": {
    rule: "a replica knows of a power failure until it has written a record, even if a start was refused in between",
  },
  "agreed-time": { rule: "a gateway that starts at any moment believes no wrong clock" },
  backup: { rule: "a replica holds the state after the latest no-op of each client" },
  "message-budget": { rule: "the run ends before it has used up its limit of messages" },
  flood: { rule: "replicas don't send far more messages than their timers and executions explain", protocols: "programs" },
};

const LIVE: Descriptions = {
  trace: { summary: "the records of all replicas are complete" },
  durability: {
    summary: "the cluster still has every request that it has answered",
    rule: "each answered request keeps its sequence number, and each quorum contains a replica that has executed it. Replicas get `--within` to catch up. The verdict is `unknown` if too few have the request, or if a stopped replica might have it",
  },
  state: {
    summary: "correct replicas have the same state at their last checkpoint",
    rule: "the replicas have the same state now",
  },
};

/** The checkers of protocols with a log, under their headings in the reference. */
export const CHECKER_GROUPS: Readonly<Record<string, Descriptions>> = {
  Guarantees: GUARANTEES,
  Execution: EXECUTION,
  Votes: VOTES,
  "Time, only in simulated runs whose messages arrive in time": TIME,
  "Only in the simulator": SIMULATED,
  "Only in `bft check`": LIVE,
};
