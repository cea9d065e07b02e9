import { type ReplicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { Signed } from "../../../base/messages.ts";
import { areEnoughVouchers, noteLateVouchers, requestsAreProven } from "../../../runtime/recovery/vouching.ts";
import type { Batch } from "../../../runtime/replication/batch.ts";
import type { Slot } from "../log.ts";
import type { Commit, PbftSigned, Prepare } from "../messages.ts";
import type { ReplicaState } from "../state.ts";

// A backup checks two things that a lying primary could get wrong: the clients' signatures, and whether all backups got
// the same batch.

export const VOUCH_TIMER = "vouch";

/**
 * Trusts the clients' signatures in the slot's batch once f+1 replicas have proposed it or voted for it
 * (recovery/vouching.ts).
 */
export function takeVouched(r: ReplicaState, slot: Slot): void {
  const { unproven } = slot;
  if (unproven === null) return;
  const votes = [...slot.prepares, ...slot.commits].map(([from, { message }]) => ({ from, message }));
  if (!areEnoughVouchers(r, r.primary, unproven, votes)) return;
  accept(slot, unproven);
  if (r.log.slots().every((each) => each.unproven === null)) r.emit({ kind: "cancel-timer", timer: VOUCH_TIMER });
}

/** Too few replicas voted in time. So this replica checks the signatures itself. */
export function onVouchTimer(r: ReplicaState): void {
  if (r.log.slots().some(({ unproven }) => unproven !== null)) noteLateVouchers(r);
  for (const slot of r.log.slots()) {
    const { unproven } = slot;
    if (unproven === null) continue;
    r.touched.add(slot);
    if (requestsAreProven(r, unproven)) accept(slot, unproven);
    else {
      slot.phase = { name: "empty" };
      refuseUnsigned(r);
    }
  }
}

/** After a forged request, the primary's pre-prepares are dropped for the rest of this status interval. */
export function refuseUnsigned(r: ReplicaState): void {
  r.spent.set(r.primary, Number.POSITIVE_INFINITY);
  r.drop(replicaPrincipal(r.primary), "pre-prepare", "request-signature-invalid");
}

function accept(slot: Slot, batch: Batch): void {
  if (slot.phase.name === "proposed") slot.phase = { ...slot.phase, unproven: null };
  slot.batches.set(batch.digest, batch);
}

/**
 * Shows the accepted pre-prepare to a replica that voted for another digest. Two proposals prove that the primary lied.
 */
export function showPrePrepare(r: ReplicaState, slot: Slot, { signer, message }: Signed<Prepare | Commit>): void {
  const { prePrepare, digest, shown } = slot;
  const voter = signer.id as ReplicaId;
  if (prePrepare === null || digest === message.digest || voter === r.self || shown.has(voter)) return;
  // The primary has signed and broadcast the pre-prepare, so it need not see or show it.
  if (r.isPrimary || voter === r.primary) return;
  shown.add(voter);
  r.send(voter, prePrepare);
}

/**
 * Any replica may relay a new-view, which contains its own proof (§4.4), or a conflicting pre-prepare, which convicts
 * the primary.
 */
export function mayBeRelayed(r: ReplicaState, { kind, message }: PbftSigned): boolean {
  if (message.kind !== "pre-prepare") return kind === "new-view";
  const accepted = r.log.peek(message.seq)?.prePrepare?.message;
  return accepted !== undefined && accepted.view === message.view && accepted.digest !== message.digest;
}
