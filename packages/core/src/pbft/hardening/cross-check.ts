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
  // A primary need not show its pre-prepare, because it has broadcast it. Nor does it need to see one, because it signed it.
  if (r.isPrimary || voter === r.primary) return;
  shown.add(voter);
  r.send(voter, prePrepare);
}

/** Any replica may relay a new-view, which contains its own proof (§4.4), or a conflicting pre-prepare, which convicts the primary. */
export function mayBeRelayed(r: ReplicaState, { kind, message }: PbftSigned): boolean {
  if (message.kind !== "pre-prepare") return kind === "new-view";
  const accepted = r.log.peek(message.seq)?.prePrepare?.message;
  return accepted !== undefined && accepted.view === message.view && accepted.digest !== message.digest;
}
