import {
  type Digest,
  type Effect,
  encodeWire,
  type Principal,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  type SeqNum,
  type Signed,
  type View,
} from "@bft/core";
import {
  type AppendEntries,
  type Appended,
  type InstallSnapshot,
  RAFT,
  type RaftDropReason,
  type RaftMessage,
  type RequestVote,
  raftCodec,
  type SnapshotReceived,
  type Vote,
} from "@bft/core/raft";
import { portsOf } from "../support/keys.ts";
import { effectsIn, LoneReplica } from "../support/lone-replica.ts";

export { requestOf } from "../support/client-messages.ts";

export type LoneRaft = LoneReplica<RaftMessage>;

/** Returns a real Raft server. The test plays the other servers. */
export function lone(self = 1, config: Partial<ReplicaConfig> = {}, saved?: SavedState): LoneRaft {
  return new LoneReplica(RAFT, self, config, saved);
}

/** Returns a server that has won an election in the next term with one vote besides its own. */
export function leading(self = 0, config: Partial<ReplicaConfig> = {}, saved?: SavedState): LoneRaft {
  const replica = lone(self, config, saved);
  elect(replica);
  return replica;
}

export function elect(replica: LoneRaft): readonly Effect<RaftMessage>[] {
  const stood = replica.fire("election");
  return [...stood, ...replica.deliver(voteOf((replica.config.self + 1) % 3, replica.status.view))];
}

export function droppedIn(effects: readonly Effect<RaftMessage>[]): RaftDropReason[] {
  return effectsIn(effects, "dropped").map(({ reason }) => reason as RaftDropReason);
}

/** Returns the index and the term of each executed entry. */
export function executedIn(effects: readonly Effect<RaftMessage>[]): (readonly [index: number, term: number])[] {
  return effectsIn(effects, "executed").map(({ seq, view }) => [seq, view] as const);
}

/** Returns the index, the term and the digest of each log entry after the snapshot. */
export function logOf(replica: LoneRaft): (readonly [index: number, term: number, digest: string | null])[] {
  return replica.status.slots.map(({ seq, view, digest }) => [seq, view, digest] as const);
}

export const ports = portsOf(replicaPrincipal(0 as ReplicaId));

export function signAs<M extends RaftMessage>(signer: Principal, message: M): Signed<M> {
  const payload = raftCodec.encode(message);
  return { kind: message.kind, signer, message, payload, signature: portsOf(signer).sign(payload), attachment: null };
}

export function byReplica<M extends RaftMessage>(id: number, message: M): Signed<M> {
  return signAs(replicaPrincipal(id as ReplicaId), message);
}

/** The term of an entry and the key that its command sets; null stands for a no-op. */
export type TestEntry = readonly [term: number, name: string | null];

/** Returns entries of one term, one for each letter. */
export function of(term: number, names: string): readonly TestEntry[] {
  return [...names].map((name) => [term, name] as const);
}

/** Encodes one command of client 0 as the value of an entry. The name determines the timestamp. */
function bytesOf(name: string | null): Uint8Array {
  return encodeWire(name === null ? [] : [[0, 0, 0, name.charCodeAt(0) + 256 * name.length, null, [`set ${name} 1`], 0]]);
}

export function digestOf(name: string | null): Digest {
  return ports.hash(bytesOf(name));
}

export function requestVoteOf(candidate: number, term: number, [lastLogIndex, lastLogTerm] = [0, 0]): Signed<RequestVote> {
  return byReplica<RequestVote>(candidate, {
    kind: "request-vote",
    term: term as View,
    lastLogIndex: lastLogIndex as SeqNum,
    lastLogTerm: lastLogTerm as View,
  });
}

export function voteOf(voter: number, term: number, granted = true): Signed<Vote> {
  return byReplica<Vote>(voter, { kind: "vote", term: term as View, granted });
}

/** Returns an AppendEntries message whose entries follow the one at index `prev` with term `prevTerm`. */
export function appendOf(
  leader: number,
  term: number,
  [prev, prevTerm]: readonly [number, number],
  entries: readonly TestEntry[] = [],
  commit = 0,
): Signed<AppendEntries> {
  return byReplica<AppendEntries>(leader, {
    kind: "append-entries",
    term: term as View,
    prevLogIndex: prev as SeqNum,
    prevLogTerm: prevTerm as View,
    entries: entries.map(([entryTerm, name]) => ({ term: entryTerm as View, digest: digestOf(name), value: bytesOf(name) })),
    leaderCommit: commit as SeqNum,
  });
}

export function appendedOf(follower: number, term: number, index: number, success = true, counts = true): Signed<Appended> {
  return byReplica<Appended>(follower, {
    kind: "appended",
    term: term as View,
    success,
    index: index as SeqNum,
    digest: null,
    counts,
  });
}

export function installOf(leader: number, term: number, parts: Partial<InstallSnapshot> = {}): Signed<InstallSnapshot> {
  return byReplica<InstallSnapshot>(leader, {
    kind: "install-snapshot",
    term: term as View,
    lastIncludedIndex: 8 as SeqNum,
    lastIncludedTerm: term as View,
    stateDigest: digestOf("state"),
    piece: 0,
    pieces: 1,
    leaves: [],
    ...parts,
  });
}

export function receivedOf(follower: number, term: number, index: number, next: number): Signed<SnapshotReceived> {
  return byReplica<SnapshotReceived>(follower, {
    kind: "snapshot-received",
    term: term as View,
    lastIncludedIndex: index as SeqNum,
    next,
  });
}
