import { replicaPrincipal } from "../../ids.js";
import { areEnoughVouchers, requestsAreProven } from "../../recovery/vouching.js";
import type { Batch } from "../../replication/batch.js";
import type { Slot } from "../log.js";
import type { ReplicaState } from "../state.js";

export const VOUCH_TIMER = "vouch";

/** Trusts the clients' signatures in the slot's batch once f+1 replicas have proposed it or voted for it (recovery/vouching.ts). */
export function takeVouched(r: ReplicaState, slot: Slot): void {
  const { unproven } = slot;
  if (unproven === null) return;
  const votes = [...slot.prepares, ...slot.commits].map(([from, { message }]) => ({ from, message }));
  if (!areEnoughVouchers(r, r.primary, unproven, votes)) return;
  accept(slot, unproven);
  if (r.log.slots().every((each) => each.unproven === null)) r.emit({ kind: "cancel-timer", timer: VOUCH_TIMER });
}

/** Too few replicas voted in time. So this replica checks signatures itself until the next stable checkpoint. */
export function onVouchTimer(r: ReplicaState): void {
  for (const slot of r.log.slots()) {
    const { unproven } = slot;
    if (unproven === null) continue;
    r.waitedInVain = true;
    r.touched.add(slot);
    if (requestsAreProven(r, unproven)) accept(slot, unproven);
    else {
      slot.phase = { name: "empty" };
      refuseUnsigned(r);
    }
  }
}

/** The primary has proposed a forged request. Its pre-prepares are dropped for the rest of this status interval. */
export function refuseUnsigned(r: ReplicaState): void {
  r.spent.set(r.primary, Number.POSITIVE_INFINITY);
  r.drop(replicaPrincipal(r.primary), "pre-prepare", "request-signature-invalid");
}

function accept(slot: Slot, batch: Batch): void {
  if (slot.phase.name === "proposed") slot.phase = { ...slot.phase, unproven: null };
  slot.batches.set(batch.digest, batch);
}
