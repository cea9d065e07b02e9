import type { SlotStatus } from "@bft/core";
import { convictionsOf, isHonest, type Observation } from "./model.js";
import { primaryIn } from "./slots.js";

/**
 * `lied`: the replica proposed two different batches, or voted for a different batch than most replicas.
 * `deceived`: the replica has a different batch than most replicas, because the primary lied to it.
 */
export type SlotPhase = "nothing" | "pre-prepared" | "prepared" | "committed" | "executed" | "lied" | "deceived";

export type GridRange = Readonly<Record<"first" | "last", number>>;

/** The cursor can go back this many slots. */
const BACK_MAX = 255;

export function selectableRange(replicas: readonly Observation[], quorum: number, columns: number): GridRange | null {
  const latest = replicas
    .map(({ status, slots }) => (status === null ? 0 : Math.max(status.machine.lastExecuted, slots.at(-1)?.seq ?? 0)))
    .sort((a, b) => b - a);
  const highest = latest[0] ?? 0;
  if (highest === 0) return null;
  // Under load, one replica can seem far ahead, because replicas report at different times. Limit the number of columns that only
  // this replica fills.
  const agreed = latest[quorum - 1] || highest;
  const last = Math.min(highest, agreed + Math.max(1, Math.floor(columns / 4)));
  return { first: Math.max(1, last - BACK_MAX), last };
}

export function rangeOf(reach: GridRange, columns: number, cursor: number | null): GridRange {
  const newest = Math.max(reach.first, reach.last - columns + 1);
  const first = cursor === null ? newest : Math.max(reach.first, Math.min(newest, cursor));
  return { first, last: Math.min(reach.last, first + columns - 1) };
}

export function gridRows(replicas: readonly Observation[], { first, last }: GridRange): readonly (readonly SlotPhase[])[] {
  const bySeq = replicas.map(({ slots }) => new Map(slots.map((slot) => [slot.seq, slot])));
  const seqs = Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);
  const splits = seqs.map((seq) => splitAt(replicas, (id) => bySeq[id]?.get(seq)));
  return replicas.map(({ id, status }) =>
    seqs.map((seq, index) => {
      const part = splits[index]?.get(id);
      if (part !== undefined) return part;
      return seq <= (status?.machine.lastExecuted ?? 0) ? "executed" : phaseOf(bySeq[id]?.get(seq));
    }),
  );
}

export function phaseOf(slot: SlotStatus | undefined): SlotPhase {
  if (slot?.executed) return "executed";
  if (slot?.committed) return "committed";
  if (slot?.prepared && slot.prepares.length > 0) return "prepared";
  return slot?.prePrepared ? "pre-prepared" : "nothing";
}

/** Finds the replicas that disagree with a slot's committed or most common batch, and says for each whether it lied or was deceived. */
function splitAt(
  replicas: readonly Observation[],
  slotOf: (id: number) => SlotStatus | undefined,
): ReadonlyMap<number, "lied" | "deceived"> {
  const held = replicas.filter(isHonest).flatMap(({ id, status }) => {
    const slot = slotOf(id);
    return slot === undefined || slot.digest === null ? [] : [{ id, status, slot }];
  });
  const [first, ...others] = held;
  if (first === undefined) return new Map();
  const weight = ({ slot }: (typeof held)[number]) =>
    (slot.committed ? replicas.length + 1 : 0) + held.filter((other) => other.slot.digest === slot.digest).length;
  const { slot: counts, status } = others.reduce((a, b) => (weight(b) > weight(a) ? b : a), first);
  const contrary = held.flatMap(({ id, slot }) => {
    if (slot.digest === counts.digest) return slot.contrary;
    return slot.view === counts.view && slot.prePrepared ? [id] : [];
  });
  const primary = primaryIn(counts.view, status, replicas.length);
  const convicted = convictionsOf(replicas);
  const isProven = (id: number | null) => id !== null && convicted.has(id);
  /** Ignores whether the replica lies now, because it might have started or stopped lying since this slot. */
  const liedHere = (id: number) => {
    if (id === primary) return true;
    const own = slotOf(id);
    // Even a liar's log contains only what the primary proposed.
    const wasDeceived = own?.prePrepared && own.view === counts.view && own.digest !== counts.digest;
    if (wasDeceived || !(replicas[id]?.hasLied || isProven(id))) return false;
    return isProven(id) || !isProven(primary);
  };
  const parts = new Map(contrary.map((id) => [id, liedHere(id) ? ("lied" as const) : ("deceived" as const)]));
  // If a replica was deceived, the primary lied, because an honest replica votes for what the primary proposes.
  return primary !== null && [...parts.values()].includes("deceived") ? parts.set(primary, "lied") : parts;
}
