import type { SeqNum } from "../../ids.js";
import { noteEpoch } from "../../recovery/joining.js";
import { epochOf, firstViewOf } from "../../replication/epochs.js";
import { relayWaiting } from "../request.js";
import type { ReplicaState } from "../state.js";
import { beginPatience } from "./patience.js";

/**
 * When a replica that lost its disk joins again, a new epoch begins, in which no earlier vote counts (replication/epochs.ts).
 * Like view 0, the epoch's first view needs no new-view, because everything before it is decided.
 */
export function enterEpoch(r: ReplicaState): void {
  const { number, start } = r.state.epoch;
  if (epochOf(r.view) >= number) return;
  r.view = firstViewOf(number, r.system.replicas);
  r.inView = true;
  r.newView = null;
  r.minSeq = start;
  r.viewChanges.clear();
  r.log.forgetVotes(start);
  r.lastAssigned = r.lastExecuted;
  r.preparedBefore = Math.min(r.preparedBefore, start) as SeqNum;
  noteEpoch(r);
  r.emit({ kind: "view-entered", view: r.view, primary: r.primary });
  beginPatience(r);
  relayWaiting(r);
}
