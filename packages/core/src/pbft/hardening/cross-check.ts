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
  // The primary shows nothing, because it has sent its pre-prepare to all replicas. Nobody shows it to the primary, which knows what it signed.
  if (r.isPrimary || voter === r.primary) return;
  shown.add(voter);
  r.send(voter, prePrepare);
}

/**
 * Replicas can relay a new-view, because it contains its own proof (§4.4). They can also relay a pre-prepare that differs from the accepted one,
 * because it proves that the primary lied.
 */
export function mayBeRelayed(r: ReplicaState, { kind, message }: PbftSigned): boolean {
  if (message.kind !== "pre-prepare") return kind === "new-view";
  const accepted = r.log.peek(message.seq)?.prePrepare?.message;
  return accepted !== undefined && accepted.view === message.view && accepted.digest !== message.digest;
}
