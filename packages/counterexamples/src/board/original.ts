import { getOrCreate } from "@bft/core";
import { type Action, type Flight, type Plan, World } from "@bft/sim";
import { keyOfSlot } from "./moves.ts";
import { Slots } from "./slots.ts";

/** The run with which a board began, until its faults end. */
export interface OriginalRun {
  readonly plan: Plan;
  /** The sequence number that the board is about. */
  readonly seq: number;
  /** When the first message of each slot was sent, by the slot's key. */
  readonly sentAt: ReadonlyMap<string, number>;
  /** When the first message about `seq` was sent, or 0 if there is none. */
  readonly beganAt: number;
  /** The key of the slot of each `deliver` line. */
  readonly delivered: ReadonlyMap<Action, string>;
}

export function originalOf(plan: Plan, seq: number): OriginalRun {
  const slots = new Slots(plan);
  const sentAt = new Map<string, number>();
  const delivered = new Map<Action, string>();
  let beganAt: number | undefined;
  function onFlight({ from, to, signed, sentAt: at }: Flight): void {
    if (from.role !== "replica" || to.role !== "replica") return;
    const slot = slots.slotOf(signed, to.id);
    getOrCreate(sentAt, keyOfSlot(slot), () => at);
    if (slot.seq === seq) beganAt ??= at;
  }
  const world = new World(plan, () => {}, false, onFlight);
  function before(action: Action): void {
    if (action.kind !== "deliver") return;
    const sent = world.scripted.sentFor(action);
    if (sent?.signed.signer.role === "replica") delivered.set(action, keyOfSlot(slots.slotOf(sent.signed, action.receiver)));
  }
  world.run(() => world.end(), before);
  return { plan, seq, sentAt, beganAt: beganAt ?? 0, delivered };
}
