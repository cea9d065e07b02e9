import { INTEGER_MAX, type ReplicaId, type SeqNum } from "../../../base/ids.ts";
import { due, FETCHING_TICKS, fitting } from "../../../runtime/crash-tolerant/state.ts";
import { ArrivingState, PARTS_MAX, partsOf } from "../../../runtime/crash-tolerant/state-parts.ts";
import { answerBytesMax } from "../../../runtime/replication/config.ts";
import type { StateAt } from "../../../runtime/replication/replica-base.ts";
import { digestSome, rootDigest } from "../../../state/store/merkle.ts";
import { acceptableValue } from "../acceptor.ts";
import type { PaxosDropReason } from "../drop-reasons.ts";
import type { Chosen, Fetch, FetchSnapshot, SnapshotPart } from "../messages.ts";
import { type CatchUp, follow, type PaxosState, type Proposal, stepDown } from "../state.ts";

const ANSWER_INSTANCES_MAX = 128;
/** A replica abandons a snapshot transfer after this many ticks without progress. */
const WAIT_TICKS = 17;

function isAhead(r: PaxosState, id: ReplicaId): boolean {
  return (r.executedBy.get(id) ?? 0) > r.lastExecuted;
}

export function isBehind(r: PaxosState): boolean {
  return r.others.some((id) => isAhead(r, id));
}

/** Asks the other replicas in turn for chosen values. Unlike in the paper (§2.3), this requires no new proposal. */
export function driveCatchUp(r: PaxosState): void {
  const sources = r.others.filter((id) => isAhead(r, id));
  if (sources.length === 0) return;
  const mark = `${r.lastExecuted} ${r.transfer?.state.next ?? 0}`;
  r.catchUp ??= { asked: new Set(), source: r.self, upTo: r.lastExecuted, waited: 0, waitMax: WAIT_TICKS, mark };
  const { catchUp } = r;
  catchUp.waited = mark === catchUp.mark ? catchUp.waited + 1 : 1;
  catchUp.mark = mark;
  if (!due(catchUp.waited)) return;
  if (r.transfer !== null && catchUp.waited >= catchUp.waitMax) {
    r.transfer = null;
    // The link might be slow, so the next transfer gets more time.
    catchUp.waitMax *= 2;
  }
  const { transfer } = r;
  if (transfer !== null)
    return r.send(transfer.source, r.sign({ kind: "fetch-snapshot", seq: transfer.seq, part: transfer.state.next }));
  const first = catchUp.asked.size === 0 ? sources.find((id) => id === r.leader) : undefined;
  const next = first ?? sources.find((id) => id > catchUp.source) ?? sources[0];
  if (next !== undefined) askFrom(r, catchUp, next);
}

export function continueCatchUp(r: PaxosState): void {
  if (r.catchUp === null) return;
  if (!isBehind(r)) {
    r.catchUp = null;
    r.transfer = null;
  } else if (r.transfer === null && r.lastExecuted >= r.catchUp.upTo && r.catchUp.asked.size > 0) {
    askFrom(r, r.catchUp, r.catchUp.source);
  }
}

function askFrom(r: PaxosState, catchUp: CatchUp, source: ReplicaId): void {
  catchUp.source = source;
  catchUp.asked.add(source);
  // This replica drops instances above its window, so it does not wait for them.
  catchUp.upTo = Math.min(r.lastExecuted + ANSWER_INSTANCES_MAX, r.high) as SeqNum;
  r.send(source, r.sign({ kind: "fetch", from: r.nextToExecute }));
}

export function onFetch(r: PaxosState, from: ReplicaId, message: Fetch): PaxosDropReason | null {
  if (message.from > r.lastExecuted) return "nothing-to-tell";
  if (message.from <= r.low && r.low > 0) {
    sendSnapshot(r, from, 0 as SeqNum, 0);
    return null;
  }
  r.cursors.delete(from);
  const afterState = r.fetching.get(from)?.afterState === true && message.from <= r.snapshot.seq;
  r.fetching.set(from, { from: message.from, tick: r.tick, afterState });
  const bytesMax = 4 * answerBytesMax(r.config);
  const answer = fitting(chosenFrom(r, message.from), ANSWER_INSTANCES_MAX, bytesMax, ({ chosen }) => chosen.value.bytes);
  for (const [index, { seq, chosen }] of answer.entries()) {
    const { ballot, value } = chosen;
    const last = index === answer.length - 1;
    r.send(from, r.sign({ kind: "chosen", seq, ballot, digest: value.digest, last }, value.bytes));
  }
  return null;
}

function* chosenFrom(r: PaxosState, from: SeqNum): Iterable<{ readonly seq: SeqNum; readonly chosen: Proposal }> {
  for (let seq = from; ; seq = (seq + 1) as SeqNum) {
    const chosen = r.instances.get(seq)?.chosen;
    if (!chosen) return;
    yield { seq, chosen };
  }
}

export function onChosen(r: PaxosState, _from: ReplicaId, message: Chosen, bytes: Uint8Array | null): PaxosDropReason | null {
  const { seq, ballot, digest, last } = message;
  const known = r.instances.get(seq)?.chosen;
  if (known) return known.value.digest === digest ? "duplicate" : "contradicts-chosen";
  const value = acceptableValue(r, digest, bytes);
  if (typeof value === "string") return value;
  // A majority has promised this ballot, so no value can be chosen in a lower one any more.
  follow(r, ballot);
  r.instances.at(seq).chosen = { ballot, value };
  // Once this replica has executed the last instance of the answer, it asks for more.
  if (last && r.catchUp !== null) r.catchUp.upTo = seq;
  return null;
}

/** The paper has no snapshots. A replica takes one after every K instances, so that it can discard old instances. */
export function takeSnapshot(r: PaxosState): void {
  if (r.lastExecuted % r.config.checkpointInterval === 0) r.undigested = { seq: r.lastExecuted, root: r.state.snapshot() };
}

/** Hashes a part of the snapshot, because a large state takes seconds. Returns true once the digest is complete. */
export function finishSnapshot(r: PaxosState, most = r.config.digestsPerStep ?? 200): boolean {
  if (r.undigested === null) return false;
  const { seq, root } = r.undigested;
  if (!digestSome(root, r.ports.hash, { left: most })) {
    // Every step hashes a part. The timer ensures a next step.
    r.emit({ kind: "start-timer", timer: "checkpoint", delayMs: 1 });
    return false;
  }
  r.undigested = null;
  const fetching = [...r.fetching.values()].filter(({ tick }) => r.tick - tick < FETCHING_TICKS);
  const fetched = fetching.filter(({ afterState }) => afterState);
  const before = ({ from }: { readonly from: SeqNum }) => from - 1;
  const bytesAt = (seq: number) => r.instances.get(seq as SeqNum)?.chosen?.value.bytes.length ?? 0;
  r.low = Math.max(r.low, r.lastDiscardable(fetching.map(before), bytesAt, fetched.map(before))) as SeqNum;
  r.snapshot = { seq, stateDigest: rootDigest(root, r.ports.hash), root };
  r.instances.forgetUpTo(r.low);
  return true;
}

/** If the requested part is gone, starts over with the latest snapshot. */
function sendSnapshot(r: PaxosState, to: ReplicaId, seq: SeqNum, part: number): void {
  let cursor = r.cursors.get(to);
  const isNext = cursor?.current.seq === seq && part === cursor.current.part + 1 && !cursor.current.last;
  if (cursor !== undefined && isNext) cursor.current = cursor.parts.next().value;
  if (cursor?.current.seq !== seq || cursor.current.part !== part) {
    const parts = partsOf(r.snapshot, answerBytesMax(r.config));
    cursor = { current: parts.next().value, parts };
    r.cursors.set(to, cursor);
  }
  r.fetching.set(to, { from: (cursor.current.seq + 1) as SeqNum, tick: r.tick, afterState: true });
  r.send(to, r.sign({ kind: "snapshot", ...cursor.current }));
}

export function onFetchSnapshot(r: PaxosState, from: ReplicaId, message: FetchSnapshot): PaxosDropReason | null {
  if (r.snapshot.seq === 0) return "nothing-to-tell";
  sendSnapshot(r, from, message.seq, message.part);
  return null;
}

export function reasonToDropAnswer(r: PaxosState, from: ReplicaId, message: Chosen | SnapshotPart): PaxosDropReason | null {
  const { catchUp, transfer } = r;
  const { seq } = message;
  if (seq <= r.lastExecuted) return "already-executed";
  if (catchUp === null || !catchUp.asked.has(from)) return "not-asked-for";
  if (message.kind === "chosen") return seq > r.high ? "above-window" : null;
  const { part } = message;
  if (part >= PARTS_MAX) return "snapshot-too-large";
  // The window after such a snapshot would reach beyond the largest integer.
  if (seq > INTEGER_MAX - r.window) return "snapshot-malformed";
  if (transfer === null) return part === 0 ? null : "not-asked-for";
  if (from !== transfer.source) return "not-asked-for";
  if (seq === transfer.seq) return part === transfer.state.next ? null : "duplicate";
  // A source that no longer has the old snapshot starts over with a later one.
  return part === 0 && seq > transfer.seq ? null : "not-asked-for";
}

/** Parts arrive in order, because this replica asks for them one at a time. */
export function onPart(r: PaxosState, from: ReplicaId, message: SnapshotPart): PaxosDropReason | null {
  const { seq, part, last, leaves } = message;
  const earlier = part === 0 ? null : r.transfer;
  const transfer = earlier ?? { source: from, seq, stateDigest: message.stateDigest, state: new ArrivingState() };
  const { stateDigest, state } = transfer;
  r.transfer = null;
  if (!state.add(leaves, r.ports.hash)) return "snapshot-malformed";
  if (!last) {
    r.transfer = transfer;
    r.send(from, r.sign({ kind: "fetch-snapshot", seq, part: state.next }));
    return null;
  }
  const complete = state.finish(stateDigest, r);
  if (typeof complete === "string") return complete;
  // The snapshot might contain values that a higher ballot chose in place of this leader's proposals.
  // So this replica must stop leading.
  if (r.leading !== null) stepDown(r);
  for (const each of complete.parts) r.save({ kind: "leaves", seq, leaves: each });
  r.save({ kind: "installed", seq, stateDigest });
  installState(r, { seq, stateDigest, root: complete.root });
  if (r.catchUp !== null) r.catchUp.upTo = seq;
  r.emit({ kind: "state-installed", seq, stateDigest });
  return null;
}

export function installState(r: PaxosState, state: StateAt): void {
  r.install(state);
  r.undigested = null;
  r.low = state.seq;
  r.instances.forgetUpTo(state.seq);
  r.forgetExecuted();
}
