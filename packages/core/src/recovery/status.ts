import { bytesEqual } from "../bytes.js";
import type { ReplicaId, SeqNum } from "../ids.js";
import { noteReport, usefulProof } from "./catch-up.js";
import { prove } from "./checkpoint.js";
import { settled } from "./delays.js";
import type { Checkpointing, Reported } from "./replica.js";

/** While all replicas report the same progress, they report only once in this many intervals. */
const QUIET_INTERVALS = 4;

/**
 * TOCS '02 §5.2: each replica regularly reports its progress, and the other replicas send what it lacks.
 * Unlike in the paper, an idle cluster reports less often, because the reports of a large cluster would keep the CPU busy.
 * @param isBusy true if the protocol has unfinished work
 */
export function report(r: Checkpointing, isBusy: boolean, status = r.rules.status()): void {
  const { reports } = r;
  const isWaiting = isBusy || r.abstaining || r.pool.size > 0;
  const others = [...r.heard.values()];
  const agree = others.length === r.system.replicas - 1 && others.every(({ payload }) => bytesEqual(payload, status.payload));
  reports.answered.clear();
  reports.silentFor += 1;
  if (!isWaiting && agree && reports.silentFor < QUIET_INTERVALS) return;
  reports.silentFor = 0;
  r.broadcast(status as never);
}

/**
 * Upon receiving a status: if the sender is ahead, asks it for batches. If it is behind, answers with a status and returns true.
 * @param hasNext true if this replica has a proposal for the next number
 */
export function compareProgress(r: Checkpointing, from: ReplicaId, heard: Reported, hasNext: boolean): boolean {
  r.reports.answered.add(from);
  r.heard.set(from, heard);
  noteReport(r, from, heard.lastExecuted, hasNext);
  const isBehind = heard.lastExecuted < settled(r).executed;
  if (isBehind) r.send(from, r.rules.status() as never);
  return isBehind;
}

/** Upon receiving a status: sends the checkpoint messages that `to` needs to move its window. */
export function repeatCheckpoints(r: Checkpointing, to: ReplicaId, lastExecuted: SeqNum, stableSeq: SeqNum): void {
  const checkpoints = usefulProof(r, lastExecuted, stableSeq);
  if (checkpoints !== null) prove(r, to, checkpoints);
  for (const [seq, votes] of r.checkpointVotes) {
    const own = votes.get(r.self);
    if (own !== undefined && seq > stableSeq) r.send(to, own);
  }
}
