import type { ReplicaId } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import { FETCHING_TICKS } from "../../runtime/crash-tolerant/state.ts";
import { ArrivingState, PARTS_MAX, partsOf, type StatePart } from "../../runtime/crash-tolerant/state-parts.ts";
import { answerBytesMax } from "../../runtime/replication/config.ts";
import type { StateAt } from "../../runtime/replication/replica-base.ts";
import type { RaftDropReason } from "./drop-reasons.ts";
import type { Index, InstallSnapshot, SnapshotReceived, Term } from "./messages.ts";
import type { Outgoing, Progress, RaftState } from "./state.ts";

/** No correct log grows this long. Sums of larger indexes could lose precision. */
export const INDEX_MAX = Number.MAX_SAFE_INTEGER / 2;

/** With only one piece in flight, a transfer over a slow link could outlast the leader. */
const PIECES_AHEAD = 8;

/**
 * §7: takes a snapshot after every K entries.
 * The log keeps K entries before the snapshot, or more if a follower is behind.
 */
export function takeSnapshot(r: RaftState): void {
  const { checkpointInterval } = r.config;
  if (r.lastExecuted % checkpointInterval !== 0) return;
  const term = r.log.termAt(r.lastExecuted);
  invariant(term !== null, "the last executed entry is in the log");
  r.snapshot = r.stateNow();
  r.snapshotTerm = term;
  const followers = [...r.followers.values()];
  const fetching = followers.filter(({ fetches, unanswered }) => fetches && unanswered < FETCHING_TICKS);
  const lastOf = ({ snapshot, matchIndex }: Progress) => snapshot?.index ?? matchIndex;
  const bytesAt = (index: number) => r.log.entry(index)?.value.bytes.length ?? 0;
  const discardable = r.lastDiscardable(followers.map(lastOf), bytesAt, fetching.map(lastOf));
  r.log.compact(Math.min(r.snapshot.seq - checkpointInterval, discardable) as Index);
}

/** §7: a follower that needs compacted entries gets the snapshot. Sends the first piece that is not acknowledged. */
export function sendSnapshot(r: RaftState, to: ReplicaId, progress: Progress): void {
  if (progress.snapshot === null) {
    const parts = partsOf(r.snapshot, answerBytesMax(r.config));
    progress.snapshot = { index: r.snapshot.seq, term: r.snapshotTerm, sent: [parts.next().value], parts };
    progress.fetches = true;
  }
  sendPiece(r, to, progress.snapshot, progress.snapshot.sent[0] as StatePart);
}

function sendPiece(r: RaftState, to: ReplicaId, { index, term }: Outgoing, { stateDigest, part, last, leaves }: StatePart): void {
  const header = { lastIncludedIndex: index, lastIncludedTerm: term, stateDigest };
  const pieces = last ? part + 1 : PARTS_MAX;
  r.send(to, r.sign({ kind: "install-snapshot", term: r.term, ...header, piece: part, pieces, leaves }));
}

export function onSnapshotReceived(r: RaftState, from: ReplicaId, message: SnapshotReceived): RaftDropReason | null {
  const { term, lastIncludedIndex, next } = message;
  if (term < r.term) return "old-term";
  const progress = r.followers.get(from);
  if (progress?.snapshot?.index !== lastIncludedIndex) return "not-asked-for";
  const { snapshot } = progress;
  progress.unanswered = 0;
  const first = snapshot.sent[0]?.part ?? 0;
  if (next === 0 && first > 0) {
    // The follower has restarted and lost all pieces. Start over with the latest snapshot.
    progress.snapshot = null;
    sendSnapshot(r, from, progress);
    return null;
  }
  // If the follower asks for the same piece again, the next heartbeat resends it.
  if (next <= first) return null;
  if (next < PARTS_MAX) sendAhead(r, from, snapshot, next);
  if (next < PARTS_MAX && snapshot.sent.length > 0) return null;
  progress.snapshot = null;
  // The snapshot has only committed entries, so this `matchIndex` commits nothing new.
  progress.matchIndex = Math.max(progress.matchIndex, snapshot.index) as Index;
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1) as Index;
  return null;
}

/** `next` can jump ahead if the follower has pieces from an earlier leader. */
function sendAhead(r: RaftState, to: ReplicaId, snapshot: Outgoing, next: number): void {
  const before = snapshot.sent.at(-1)?.part ?? 0;
  const sent = [...snapshot.sent];
  while (!sent.at(-1)?.last && (sent.at(-1)?.part ?? 0) < next + PIECES_AHEAD - 1) sent.push(snapshot.parts.next().value);
  snapshot.sent = sent.filter(({ part }) => part >= next);
  for (const each of snapshot.sent) if (each.part > before) sendPiece(r, to, snapshot, each);
}

/** Figure 13, rules for the receiver. */
export function onInstallSnapshot(r: RaftState, from: ReplicaId, message: InstallSnapshot): RaftDropReason | null {
  const { lastIncludedIndex: index, lastIncludedTerm: term, stateDigest, piece, pieces, leaves } = message;
  if (term > message.term) return "entry-of-later-term";
  if (index > INDEX_MAX) return "beyond-window";
  if (index <= r.lastExecuted) {
    wantPiece(r, from, index, pieces);
    return null;
  }
  if (r.incoming?.index !== index || r.incoming.stateDigest !== stateDigest)
    r.incoming = { index, stateDigest, state: new ArrivingState(), early: new Map(), pieces };
  const { state, early } = r.incoming;
  r.incoming.pieces = Math.min(r.incoming.pieces, pieces);
  if (piece >= state.next && piece < state.next + PIECES_AHEAD) early.set(piece, leaves);
  for (let next = early.get(state.next); next !== undefined; next = early.get(state.next)) {
    early.delete(state.next);
    if (!state.add(next, r.ports.hash)) return "snapshot-malformed";
  }
  if (state.next >= r.incoming.pieces) {
    r.incoming = null;
    const complete = state.finish(stateDigest, r);
    if (typeof complete === "string") return complete;
    for (const part of complete.parts) r.save({ kind: "leaves", index, leaves: part });
    r.save({ kind: "installed", index, term, stateDigest });
    install(r, { seq: index, stateDigest, root: complete.root }, term, r.term);
    r.emit({ kind: "state-installed", seq: index, stateDigest });
  }
  wantPiece(r, from, index, state.next);
  return null;
}

function wantPiece(r: RaftState, to: ReplicaId, lastIncludedIndex: Index, next: number): void {
  r.send(to, r.sign({ kind: "snapshot-received", term: r.term, lastIncludedIndex, next }));
}

/** Figure 13, steps 6 to 8. `term` and `writtenIn` are those of the snapshot's last entry. */
export function install(r: RaftState, snapshot: StateAt, term: Term, writtenIn: Term): void {
  r.install(snapshot);
  if (snapshot.seq > r.commitIndex) r.commitIndex = snapshot.seq;
  r.snapshotTerm = term;
  r.log.startAfter({ index: snapshot.seq, term, writtenIn });
}
