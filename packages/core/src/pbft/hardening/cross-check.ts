import type { ReplicaId } from "../../ids.js";
import type { Signed } from "../../machine.js";
import type { Slot } from "../log.js";
import type { Commit, PbftSigned, Prepare } from "../messages.js";
import type { ReplicaState } from "../state.js";

/** Shows the accepted pre-prepare to a replica that voted for another digest. Two proposals prove that the primary lied. */
export function showPrePrepare(r: ReplicaState, slot: Slot, { signer, message }: Signed<Prepare | Commit>): void {
  const { prePrepare, shown } = slot;
  const voter = signer.id as ReplicaId;
  if (prePrepare === null || prePrepare.message.digest === message.digest || voter === r.self || shown.has(voter)) return;
  // The primary has already sent its pre-prepare to all replicas, and knows what it has signed.
  if (r.isPrimary || voter === r.primary) return;
  shown.add(voter);
  r.send(voter, prePrepare);
}

/** A new-view proves itself (§4.4). A second pre-prepare proves that the primary lied. So both can be relayed. */
export function mayBeRelayed(r: ReplicaState, { kind, message }: PbftSigned): boolean {
  if (message.kind !== "pre-prepare") return kind === "new-view";
  const accepted = r.log.peek(message.seq)?.prePrepare?.message;
  return accepted !== undefined && accepted.view === message.view && accepted.digest !== message.digest;
}
