import type { ReplicaId } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { Signed } from "../../base/messages.ts";
import { fitting } from "../../runtime/crash-tolerant/state.ts";
import { readValue, type Value } from "../../runtime/replication/batch.ts";
import { endsEpoch } from "../../runtime/replication/reconfiguration.ts";
import { executeRequests, reply } from "../../runtime/replication/requests.ts";
import type { RaftDropReason } from "./drop-reasons.ts";
import type { AppendEntries, Appended, Index, Term } from "./messages.ts";
import { INDEX_MAX, sendSnapshot, takeSnapshot } from "./snapshot.ts";
import type { LogEntry, Progress, RaftState } from "./state.ts";

export const HEARTBEAT_TIMER = "heartbeat";

/**
 * To bound its memory, a follower refuses entries that are too far after its snapshot.
 * A leader appends commands only up to one window after its own snapshot.
 * But the follower's snapshot can be older, so the follower allows several windows.
 * The follower also has a reserve for no-ops, because each new leader appends a no-op even if its window is full.
 */
const FOLLOWER_WINDOWS = 4;
const NO_OPS_MAX = 1024;
/** The entries of one message fit into a follower's reserve for no-ops, which is mostly unused. */
const ENTRIES_MAX = NO_OPS_MAX / 2;

/** §5.3. The steps repeat, because each executed entry makes room for a new one. */
export function advanceLog(r: RaftState): void {
  do {
    propose(r);
    replicate(r);
    advanceCommit(r);
  } while (execute(r));
}

/** §5.3: the leader appends clients' commands to its log in batches, if there is room. */
function propose(r: RaftState): void {
  if (r.role.kind !== "leader" || r.role.isLeaving) return;
  while (r.log.lastIndex - r.commitIndex < r.config.pipelineDepth && r.log.lastIndex - r.snapshot.seq < r.window) {
    const value = r.takeRequests(r.log.lastIndex > r.commitIndex);
    if (value === null) return;
    appendOwn(r, value);
  }
}

/** The leader saves the entry before it sends it, because the leader's own copy counts towards the majority. */
export function appendOwn(r: RaftState, value: Value): void {
  r.append({ index: (r.log.lastIndex + 1) as Index, term: r.term, value, writtenIn: r.term });
}

function replicate(r: RaftState): void {
  // Followers that are equally far get the same message, so the leader signs it only once.
  let signed: Signed<AppendEntries> | null = null;
  for (const [follower, progress] of r.followers) {
    const { snapshot, probing, nextIndex, matchIndex } = progress;
    if (snapshot !== null || probing || nextIndex > r.log.lastIndex) continue;
    if (nextIndex - matchIndex > r.config.pipelineDepth) continue;
    if (signed?.message.prevLogIndex !== nextIndex - 1) signed = entriesFrom(r, nextIndex);
    sendEntries(r, follower, progress, signed);
  }
}

/** §5.2: heartbeats prevent new elections. They also tell followers what is committed, and reveal lost messages. */
export function onHeartbeatTimer(r: RaftState): void {
  if (r.role.kind !== "leader") return;
  r.emit({ kind: "start-timer", timer: HEARTBEAT_TIMER, delayMs: r.heartbeatMs });
  r.backoff.heartbeat();
  // If no follower has caught up since `isLeaving` was set, the leader gives up the hand-over.
  r.role.isLeaving = false;
  const { followers, patienceMs } = r.role;
  let answering = 1;
  for (const progress of followers.values()) {
    progress.unanswered += 1;
    if (progress.counts && progress.unanswered * r.heartbeatMs <= patienceMs) answering += 1;
  }
  const isResting = r.restsAsLeader(r.term, r.log.lastIndex);
  if (r.speaksAsLeader(answering >= r.system.quorum)) tellFollowers(r, isResting);
}

export function tellFollowers(r: RaftState, isResting = false): void {
  for (const [follower, progress] of r.followers) {
    const isContent = progress.unanswered === 1 && !progress.probing && progress.matchIndex === r.log.lastIndex;
    if (isResting && isContent) continue;
    if (progress.snapshot !== null) {
      sendSnapshot(r, follower, progress);
      continue;
    }
    progress.probing = false;
    // A follower that needs a compacted entry might be down.
    // So it gets only a heartbeat now, and the snapshot once it answers.
    if (progress.nextIndex <= r.log.base.index) progress.nextIndex = (r.log.lastIndex + 1) as Index;
    sendEntries(r, follower, progress);
  }
}

/** Unlike in figure 2, `nextIndex` advances before the follower answers, so that several messages can be in flight. */
function sendEntries(r: RaftState, to: ReplicaId, progress: Progress, signed = entriesFrom(r, progress.nextIndex)): void {
  if (signed === null) return;
  r.send(to, signed);
  progress.nextIndex = (progress.nextIndex + signed.message.entries.length) as Index;
}

/**
 * One message can carry many entries. Otherwise, a follower that is behind would never catch up under load.
 * Null if the entry before `first` is compacted.
 */
function entriesFrom(r: RaftState, first: Index): Signed<AppendEntries> | null {
  const prevLogIndex = (first - 1) as Index;
  const prevLogTerm = r.log.termAt(prevLogIndex);
  if (prevLogTerm === null) return null;
  const sent = fitting(r.log.from(first), ENTRIES_MAX, r.config.batchBytesMax, ({ value }) => value.bytes);
  const entries = sent.map(({ term, value }) => ({ term, digest: value.digest, value: value.bytes }));
  const { term, commitIndex: leaderCommit } = r;
  return r.sign<AppendEntries>({ kind: "append-entries", term, prevLogIndex, prevLogTerm, entries, leaderCommit });
}

/** Figure 2, AppendEntries, steps 2 to 5 of the receiver. */
export function onAppendEntries(r: RaftState, from: ReplicaId, message: AppendEntries): RaftDropReason | null {
  invariant(r.leader === from && !r.isLeader, "only followers take entries from others");
  const { prevLogIndex, leaderCommit } = message;
  const entries = readEntries(r, message);
  if (typeof entries === "string") return entries;
  if (!isConsistent(r, message)) {
    answer(r, from, false, Math.min(r.log.lastIndex + 1, conflictStart(r, prevLogIndex)) as Index);
    return null;
  }
  for (const entry of entries) {
    if (isInLog(r, entry)) continue;
    invariant(entry.index > r.commitIndex, "a committed entry is never replaced");
    r.append(entry);
  }
  const lastNew = (prevLogIndex + entries.length) as Index;
  r.commitIndex = Math.max(r.commitIndex, Math.min(leaderCommit, lastNew)) as Index;
  answer(r, from, true, lastNew);
  return null;
}

/** Step 3 deletes only conflicting entries, because an old message must not shorten the log. */
function isInLog(r: RaftState, { index, term }: LogEntry): boolean {
  return index <= r.log.base.index || r.log.termAt(index) === term;
}

/**
 * Step 2: the log must contain the entry before the new entries. Compacted entries are committed, so they always match.
 */
function isConsistent(r: RaftState, { prevLogIndex, prevLogTerm }: AppendEntries): boolean {
  return prevLogIndex < r.log.base.index || r.log.termAt(prevLogIndex) === prevLogTerm;
}

/** Returns the first index of the conflicting term, so that the leader can skip that whole term (end of §5.3). */
function conflictStart(r: RaftState, prevLogIndex: Index): number {
  const term = r.log.termAt(prevLogIndex);
  let index: number = prevLogIndex;
  while (index > r.commitIndex + 1 && term !== null && r.log.termAt(index - 1) === term) index -= 1;
  return index;
}

function readEntries(r: RaftState, message: AppendEntries): readonly LogEntry[] | RaftDropReason {
  const { term: leaderTerm, prevLogIndex, prevLogTerm, entries } = message;
  // The follower stores nothing from a message that does not match its log, so the limit on its memory need not apply.
  const indexMax = isConsistent(r, message) ? r.snapshot.seq + FOLLOWER_WINDOWS * r.window + NO_OPS_MAX : INDEX_MAX;
  if (prevLogIndex + entries.length > indexMax) return "beyond-window";
  // §5.4: a leader has all committed entries, so a correct leader never conflicts with them.
  const conflicts = (index: number, term: Term) => index <= r.commitIndex && (r.log.termAt(index) ?? term) !== term;
  if (conflicts(prevLogIndex, prevLogTerm)) return "conflicts-with-committed";
  const read: LogEntry[] = [];
  for (const [offset, { term, digest, value: bytes }] of entries.entries()) {
    const index = (prevLogIndex + 1 + offset) as Index;
    const value = readValue(bytes, r.ports);
    if (value === null || value.digest !== digest) return "value-malformed";
    if (term > leaderTerm) return "entry-of-later-term";
    if (conflicts(index, term)) return "conflicts-with-committed";
    read.push({ index, term, value, writtenIn: r.term });
  }
  return read;
}

export function refuse(r: RaftState, to: ReplicaId): RaftDropReason {
  answer(r, to, false, 0 as Index);
  return "old-term";
}

export function answer(r: RaftState, to: ReplicaId, success: boolean, index: Index): void {
  const digest = r.log.entry(index)?.value.digest ?? null;
  // A replica that lost its disk might contradict its earlier answers, so it does not count towards a majority.
  r.send(to, r.sign({ kind: "appended", term: r.term, success, index, digest, counts: r.standing !== "lost-votes" }));
}

/** Figure 2, rules for leaders. */
export function onAppended(r: RaftState, from: ReplicaId, message: Appended): RaftDropReason | null {
  const { success, index, term } = message;
  if (term < r.term) return "old-term";
  const progress = r.followers.get(from);
  if (progress === undefined) return "not-asked-for";
  progress.unanswered = 0;
  if (index > r.log.lastIndex + 1 || (success && index > r.log.lastIndex)) return "beyond-log";
  // `progress.counts` never becomes true again in this term, because an answer with `counts: true` might be from before
  // the disk was lost.
  if (!message.counts) progress.counts = false;
  // The follower has lost acknowledged entries, so the search for the last common entry starts again.
  if (!message.counts && !success) progress.matchIndex = 0 as Index;
  if (success) {
    progress.probing = false;
    if (index > progress.matchIndex) progress.matchIndex = index;
    if (progress.matchIndex >= r.snapshot.seq) progress.fetches = false;
    if (progress.nextIndex <= progress.matchIndex) progress.nextIndex = (progress.matchIndex + 1) as Index;
    return null;
  }
  invariant(progress.matchIndex < progress.nextIndex, "the next entry to send follows those that the follower has");
  const nextIndex = Math.max(progress.matchIndex + 1, Math.min(index, progress.nextIndex)) as Index;
  if (nextIndex < progress.nextIndex) {
    progress.nextIndex = nextIndex;
    searchAgreement(r, from, progress);
  }
  return null;
}

/** Probes for the last common entry. */
function searchAgreement(r: RaftState, to: ReplicaId, progress: Progress): void {
  if (progress.snapshot !== null) return;
  if (r.log.termAt(progress.nextIndex - 1) === null) return sendSnapshot(r, to, progress);
  if (progress.probing) return;
  sendEntries(r, to, progress);
  progress.probing = true;
}

/**
 * §5.4.2: the leader counts copies only for entries of its own term.
 * Committing such an entry commits all earlier ones (figure 8).
 */
function advanceCommit(r: RaftState): void {
  const index = storedByMajority(r);
  if (index > r.commitIndex && r.log.termAt(index) === r.term) r.commitIndex = index;
}

/** §5.3: the highest index that a majority has stored, as far as the leader knows. */
function storedByMajority(r: RaftState): Index {
  if (!r.isLeader) return 0 as Index;
  const followers = [...r.followers.values()].filter(({ counts }) => counts);
  const matches = [r.log.lastIndex, ...followers.map(({ matchIndex }) => matchIndex)].sort((a, b) => b - a);
  return matches[r.system.quorum - 1] ?? (0 as Index);
}

/** Figure 2, rules for all servers. Returns false if there was nothing to execute. */
export function execute(r: RaftState): boolean {
  if (r.lastExecuted >= r.commitIndex) return false;
  // Save before replying, so that a restart does not undo an execution. After a power failure, it can: a majority has
  // the entries on disk, so they are committed again (§5.4). But after the end of an epoch, they might be gone.
  const due = r.log.from(r.nextToExecute).filter(({ index }) => index <= r.commitIndex);
  r.save({ kind: "committed", index: r.commitIndex }, { sync: due.some(({ value }) => endsEpoch(r, value)) });
  while (r.lastExecuted < r.commitIndex) {
    // A cluster that has been replaced decides nothing after its last request (replication/reconfiguration.ts).
    if (r.state.end !== null) {
      r.commitIndex = r.lastExecuted;
      return false;
    }
    const entry = r.log.entry(r.nextToExecute);
    invariant(entry !== null, "every committed entry that is not executed yet is in the log");
    const { index, term, value } = entry;
    const outcome = executeRequests(r, index, value.commands, (command, executed) => {
      if (r.isLeader) reply(r, r.term, command, executed);
    });
    value.pack();
    r.lastExecuted = index;
    r.emit({ kind: "executed", seq: index, view: term, digest: value.digest, ...outcome });
    takeSnapshot(r);
  }
  return true;
}
