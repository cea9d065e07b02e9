import type { ReplicaId } from "../ids.js";
import type { Signed } from "../machine.js";
import { nodesAt, StateFetch } from "../store/state-fetch.js";
import { answerBytes, byPatience, losePatience, NOT_WAITED, noteDelay, patienceWith } from "./asking.js";
import { pullFrom } from "./catch-up.js";
import { installState, prove, SNAPSHOTS_KEPT } from "./checkpoint.js";
import type { FetchState, StateNodes } from "./messages.js";
import type { StableCheckpoint } from "./proofs.js";
import type { Checkpointing, StateReason, Transfer } from "./replica.js";

const PATHS_MAX = 256;
/**
 * After this many status intervals without nodes, a newer checkpoint becomes the target. The limit doubles each time, because otherwise
 * no transfer over a slow link would ever end.
 */
const INTERVALS_WITHOUT_NODES = { min: 8, max: 64 };
/**
 * A replica that has discarded the next batch answers with the proof of a later checkpoint. But such a proof can also answer an earlier
 * status message. So this replica waits this many more intervals for the batch before it fetches the state.
 */
const GONE_INTERVALS = 2;
/** The state is also fetched after this many status intervals in which no batch arrived. */
const IDLE_INTERVALS = 8;
/** The state is also fetched if the cluster stays beyond the window for this many intervals. Otherwise, a liar could send one batch at a time. */
const BEYOND_INTERVALS = 64;
/** For how many status intervals a replica keeps a state that another replica fetches. Without a limit, a liar could fill up the memory. */
const INTERVALS_LENT = 128;

/**
 * If the other replicas have discarded the next batch, this replica fetches the state at a stable checkpoint (TOCS '02 §5.3.2).
 * Each node must match the digest in its parent, and the root must match the checkpoint's certificate.
 */
export function driveTransfer(r: Checkpointing): void {
  const { catchUp } = r;
  for (const [asker, lent] of catchUp.lent) {
    const isUpToDate = (r.heard.get(asker)?.lastExecuted ?? 0) >= r.stable.seq;
    if (isUpToDate || ++lent.intervals > INTERVALS_LENT) catchUp.lent.delete(asker);
  }
  const { ahead, transfer } = catchUp;
  // A replica that is computing a digest is not idle, because it does not know yet whether it already has the right state.
  const isIdle = r.lastExecuted === catchUp.executedAtLastStatus && r.undigested.length === 0;
  catchUp.executedAtLastStatus = r.lastExecuted;
  catchUp.idleFor = isIdle ? catchUp.idleFor + 1 : 0;
  catchUp.goneFor = catchUp.isGone ? catchUp.goneFor + 1 : 0;
  catchUp.beyondFor = ahead !== null && ahead.seq > r.high ? catchUp.beyondFor + 1 : 0;
  if (ahead === null) return;
  if (transfer === null) {
    const isSlow = catchUp.idleFor >= IDLE_INTERVALS || catchUp.beyondFor >= BEYOND_INTERVALS;
    if ((catchUp.goneFor >= GONE_INTERVALS && r.undigested.length === 0) || isSlow) startTransfer(r, ahead);
    return;
  }
  for (const [source, asked] of transfer.asked) {
    asked.waited += 1;
    if (asked.waited < patienceWith(r, source)) continue;
    losePatience(r, source);
    transfer.asked.delete(source);
  }
  // The other replicas might no longer have the target state, for example after a restart. Liars could hide that by sending one node at a time,
  // so only nodes from f+1 replicas reset `waited`.
  transfer.waited += 1;
  const most = Math.min(INTERVALS_WITHOUT_NODES.min * 2 ** catchUp.abandoned, INTERVALS_WITHOUT_NODES.max);
  if (transfer.waited < most || ahead.seq <= transfer.target.seq) return proceed(r, transfer);
  catchUp.abandoned += 1;
  startTransfer(r, ahead);
}

/** Called if this replica lacks the state with which its cluster began. All replicas know that state's digest, so no certificate is needed. */
export function fetchFirstState(r: Checkpointing): void {
  if (r.config.start === undefined) return;
  r.catchUp.ahead = { ...r.config.start, certificate: [] };
  r.catchUp.isGone = true;
  r.catchUp.goneFor = GONE_INTERVALS;
}

/** Chooses a newer checkpoint if the other replicas have probably discarded the target state before this replica could ask for it. */
export function replaceTarget(r: Checkpointing): void {
  const { ahead, transfer } = r.catchUp;
  if (ahead === null || transfer === null || transfer.isServed) return;
  if (transfer.target.seq >= ahead.seq - SNAPSHOTS_KEPT * r.config.checkpointInterval) return;
  // Ask other replicas first from now on. The asked replicas might be silent, and if the target changes often, their waits would never time out.
  for (const source of transfer.asked.keys()) losePatience(r, source);
  startTransfer(r, ahead);
}

function startTransfer(r: Checkpointing, target: StableCheckpoint): void {
  const last = r.catchUp.transfer;
  r.catchUp.isGone = false;
  const state = new StateFetch(target.stateDigest, r.copy ?? r.state.snapshot(), r.ports.hash, last?.state ?? null);
  const transfer: Transfer = { target, state, asked: new Map(), sources: new Set(), waited: 0, isServed: false };
  r.catchUp.transfer = transfer;
  proceed(r, transfer);
}

function proceed(r: Checkpointing, transfer: Transfer, from = r.self): void {
  const { target, state } = transfer;
  const { wanted } = state;
  if (wanted.size === 0) {
    // If this replica has already executed everything up to the target, installing the state would undo later executions. The
    // transfer then ends once this replica has computed the digest of its own state (checkpoint.ts).
    if (!r.undigested.some(({ seq }) => seq === target.seq)) install(r, transfer, from);
    return;
  }
  // Ask all replicas for different parts at the same time, so that silent and slow replicas cost little time.
  const most = Math.min(Math.ceil(wanted.size / (r.config.replicas - 1)), PATHS_MAX);
  const behind = farBehind(r);
  for (const source of byPatience(r)) {
    if (transfer.asked.has(source) || behind.has(source)) continue;
    const paths = nextPaths(transfer, most);
    if (paths.length === 0) return;
    transfer.asked.set(source, { paths, waited: NOT_WAITED });
    r.send(source, r.sign({ kind: "fetch-state", seq: target.seq, paths }));
  }
}

/**
 * Returns the replicas that are far behind f+1 other replicas. They don't have the target state yet, so asking them would waste time in which
 * the other replicas might discard that state.
 */
function farBehind(r: Checkpointing): ReadonlySet<ReplicaId> {
  const reported = [...r.heard.values()].map(({ lastExecuted }) => lastExecuted).sort((a, b) => b - a);
  const lowest = (reported[r.config.faults] ?? 0) - (r.high - r.stable.seq);
  return new Set([...r.heard].flatMap(([id, { lastExecuted }]) => (lastExecuted < lowest ? id : [])));
}

/** Returns paths that no replica was asked for yet. If none are left, returns paths whose replicas have not answered for an interval. */
function nextPaths({ state: { wanted }, asked }: Transfer, most: number): readonly string[] {
  const others = new Set([...asked.values()].flatMap(({ paths }) => paths));
  const free: string[] = [];
  for (const path of wanted.keys()) {
    if (others.has(path)) continue;
    free.push(path);
    if (free.length === most) break;
  }
  if (free.length > 0) return free;
  const slow = [...asked.values()].flatMap(({ paths, waited }) => (waited > 0 ? paths : []));
  return slow.filter((path) => wanted.has(path)).slice(0, most);
}

export function onFetchState(r: Checkpointing, { message: { seq, paths } }: Signed<FetchState>, from: ReplicaId): void {
  const snapshot = r.snapshots.get(seq);
  if (snapshot === undefined) {
    if (r.stable.seq > seq) prove(r, from);
    return;
  }
  // Keep the state for the asker. Otherwise, busy clients could make all replicas discard each state before a slow link can deliver it.
  // An old state is not lent again, or a liar could make this replica keep that state forever.
  const isRecent = seq >= r.stable.seq - SNAPSHOTS_KEPT * r.config.checkpointInterval;
  if (isRecent && r.catchUp.lent.get(from)?.seq !== seq) r.catchUp.lent.set(from, { seq, intervals: 0 });
  const nodes = nodesAt(snapshot.root, paths.slice(0, PATHS_MAX), answerBytes(r.config), r.ports.hash);
  if (nodes.length > 0) r.send(from, r.sign({ kind: "state-nodes", seq, nodes }));
}

export function reasonToDropNodes(r: Checkpointing, { seq, nodes }: StateNodes): StateReason | null {
  const { transfer } = r.catchUp;
  const isWanted = transfer?.target.seq === seq && nodes.some(({ path }) => transfer.state.wanted.has(path));
  return isWanted ? null : "not-asked-for";
}

export function onStateNodes(r: Checkpointing, { signer, message }: Signed<StateNodes>, from: ReplicaId): void {
  const { transfer } = r.catchUp;
  if (transfer === null) return;
  const waited = transfer.asked.get(from)?.waited;
  transfer.asked.delete(from);
  transfer.isServed = true;
  for (const { path, bytes } of message.nodes) {
    const reason = transfer.state.add(path, bytes);
    if (reason === null) continue;
    losePatience(r, from);
    r.drop(signer, "state-nodes", reason);
    return proceed(r, transfer);
  }
  if (waited !== undefined) noteDelay(r, from, waited);
  if (transfer.sources.add(from).size > r.config.faults) {
    transfer.sources.clear();
    transfer.waited = 0;
  }
  proceed(r, transfer, from);
}

function install(r: Checkpointing, { target, state }: Transfer, from: ReplicaId): void {
  r.stateIsFetched = true;
  r.catchUp.abandoned = 0;
  // Reset the reasons to fetch a state, because the batches after this state are requested only now, and need time to arrive.
  r.catchUp.isGone = false;
  r.catchUp.beyondFor = 0;
  installState(r, state.root(), target);
  r.emit({ kind: "state-installed", seq: target.seq, stateDigest: target.stateDigest });
  // Ask for the next batches at once, because the other replicas keep executing and will soon discard them.
  if (from !== r.self) pullFrom(r, from);
}
