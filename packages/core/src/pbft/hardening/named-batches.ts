import { groupBy } from "../../collections.js";
import type { ReplicaId } from "../../ids.js";
import type { Signed } from "../../machine.js";
import { batchOf } from "../log.js";
import type { FetchBatch, PrePrepare, ViewChange } from "../messages.js";
import { minSeq } from "../new-view.js";
import type { ReplicaState } from "../state.js";
import { attemptsFor, BATCHES_ASKED_MAX } from "./retransmission.js";

/**
 * Unlike in the paper (§4.4), a new primary ignores a view-change whose P names a batch that might be unavailable. A liar could name an old
 * batch that all other replicas have discarded, and the new view could then execute nothing.
 * Correct replicas keep the batches that they name, and their view-changes are enough for a new-view.
 */
export function withKnownBatches(r: ReplicaState, V: readonly Signed<ViewChange>[]): readonly Signed<ViewChange>[] {
  const missing = missingBatches(r, V);
  return V.filter((each) => missing.get(each)?.length === 0);
}

export function fetchNamedBatches(r: ReplicaState, V: readonly Signed<ViewChange>[]): void {
  for (const [{ signer }, batches] of missingBatches(r, V))
    for (const { seq, digest } of batches.slice(0, BATCHES_ASKED_MAX)) {
      const slot = r.log.slot(seq);
      if (slot === null || attemptsFor(r, slot, digest) === null) continue;
      r.send(signer.id as ReplicaId, r.sign<FetchBatch>({ kind: "fetch-batch", seq, digest }));
    }
}

/** Each view-change's batches above min-s that this replica lacks. If f+1 name a batch, it is not listed: a correct replica has it. */
function missingBatches(r: ReplicaState, V: readonly Signed<ViewChange>[]) {
  const min = minSeq(r, V);
  const namedIn = ({ message }: Signed<ViewChange>) =>
    message.prepared.flatMap(({ prePrepare }) => (prePrepare.message.seq > min ? prePrepare.message : []));
  const nameOf = ({ seq, digest }: PrePrepare) => `${seq} ${digest}`;
  const mentions = groupBy(V.flatMap(namedIn), nameOf);
  const isMissing = (each: PrePrepare) => (mentions.get(nameOf(each))?.length ?? 0) < r.system.weakQuorum && lacks(r, each);
  return new Map(V.map((each) => [each, namedIn(each).filter(isMissing)]));
}

function lacks(r: ReplicaState, { seq, digest }: PrePrepare): boolean {
  // These batches don't count as missing: an executed one is not needed, and one above H is fetched later, once the log has room for it.
  if (seq <= r.lastExecuted || seq > r.log.high || digest === r.nullBatch.digest) return false;
  const slot = r.log.peek(seq);
  return slot === null || batchOf(slot, digest) === undefined;
}
