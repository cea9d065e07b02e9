import type { SlotStatus } from "@bft/core";
import { clamp } from "../../command-line/median.js";
import { convictionsOf, isHonest, lastExecutedBy, type Observation } from "./model.js";
import { primaryIn } from "./slots.js";

/**
 * `lied`: the replica proposed two different batches, or voted for a different batch than most replicas.
 * `deceived`: the replica has a different batch than most replicas, because the primary lied to it.
 */
export type SlotPhase = "nothing" | "pre-prepared" | "prepared" | "committed" | "executed" | "lied" | "deceived";

export type GridRange = Readonly<Record<"first" | "last", number>>;

/** How far the cursor can go back. */
const BACK_MAX = 255;

export function selectableRange(replicas: readonly Observation[], quorum: number, columns: number): GridRange | null {
  const latest = replicas
    .map(({ status, slots }) => (status === null ? 0 : Math.max(status.machine.lastExecuted, slots.at(-1)?.seq ?? 0)))
    .sort((a, b) => b - a);
  const highest = latest[0] ?? 0;
  if (highest === 0) return null;
  // Replicas report at different times, so one can seem far ahead. It can fill only a quarter of the columns alone.
  const agreed = latest[quorum - 1] || highest;
  const last = Math.min(highest, agreed + Math.max(1, Math.floor(columns / 4)));
  return { first: Math.max(1, last - BACK_MAX), last };
}

export function rangeOf(reach: GridRange, columns: number, cursor: number | null): GridRange {
  const newest = Math.max(reach.first, reach.last - columns + 1);
  const first = cursor === null ? newest : clamp(cursor, reach.first, newest);
  return { first, last: Math.min(reach.last, first + columns - 1) };
}

export function gridRows(replicas: readonly Observation[], { first, last }: GridRange): readonly (readonly SlotPhase[])[] {
  const bySeq = replicas.map(({ slots }) => new Map(slots.map((slot) => [slot.seq, slot])));
  const seqs = Array.from({ length: last - first + 1 }, (_, index) => first + index);
  const splits = seqs.map((seq) => splitAt(replicas, (id) => bySeq[id]?.get(seq)));
  return replicas.map((replica) => {
    const ownPhase = (seq: number) => (lastExecutedBy(replica) >= seq ? "executed" : phaseOf(bySeq[replica.id]?.get(seq)));
    return seqs.map((seq, index) => splits[index]?.get(replica.id) ?? ownPhase(seq));
  });
}

export function phaseOf(slot: SlotStatus | undefined): SlotPhase {
  if (slot?.executed) return "executed";
  if (slot?.committed) return "committed";
  if (slot?.prepared && slot.prepares.length > 0) return "prepared";
  return slot?.prePrepared ? "pre-prepared" : "nothing";
}

/** Finds the replicas that disagree with the slot's committed or most common batch. */
function splitAt(
  replicas: readonly Observation[],
  slotOf: (id: number) => SlotStatus | undefined,
): ReadonlyMap<number, "lied" | "deceived"> {
  const held = replicas.filter(isHonest).flatMap(({ id, status }) => {
    const slot = slotOf(id);
    return slot === undefined || slot.digest === null ? [] : [{ id, status, slot }];
  });
  const weight = ({ slot }: (typeof held)[number]) =>
    (slot.committed ? replicas.length + 1 : 0) + held.filter((other) => other.slot.digest === slot.digest).length;
  const [best] = held.toSorted((a, b) => weight(b) - weight(a));
  if (best === undefined) return new Map();
  const { slot: counts, status } = best;
  const contrary = held.flatMap(({ id, slot }) => {
    if (slot.digest === counts.digest) return slot.contrary;
    return slot.view === counts.view && slot.prePrepared ? [id] : [];
  });
  const primary = primaryIn(counts.view, status, replicas.length);
  const convicted = convictionsOf(replicas);
  const isProven = (id: number | null) => id !== null && convicted.has(id);
  /** Ignores whether the replica lies now, because the slot can be old. */
  const liedHere = (id: number) => {
    if (id === primary) return true;
    const own = slotOf(id);
    // Even a liar's log contains only what the primary proposed.
    const wasDeceived = own?.prePrepared && own.view === counts.view && own.digest !== counts.digest;
    if (wasDeceived || !(replicas[id]?.hasLied || isProven(id))) return false;
    return isProven(id) || !isProven(primary);
  };
  const parts = new Map(contrary.map((id) => [id, liedHere(id) ? ("lied" as const) : ("deceived" as const)]));
  // An honest replica votes for what the primary proposes. So if a replica was deceived, the primary lied.
  return primary !== null && [...parts.values()].includes("deceived") ? parts.set(primary, "lied") : parts;
}
