import type { NamedFault } from "@bft/basics/pass/faults";
import type { UntimedAction } from "../plan/plan.ts";
import type { MessageEffect } from "./network.ts";

/** How often each fault of the simulator's options has taken effect in a run. */
export type CausedFaults = Partial<Record<NamedFault, number>>;

/** The actions that take effect at once. Faults of links need a message, and an ambush its moment. */
const FAULTS_OF_ACTIONS: Partial<Record<UntimedAction["kind"], readonly NamedFault[]>> = {
  "power-cut": ["power-cuts"],
  wipe: ["wipes", "mishaps"],
  damage: ["wipes", "mishaps"],
  mislay: ["mishaps"],
  "restart-client": ["client-restarts"],
  slow: ["slow"],
};

/** A plan doesn't say which option has drawn an action. So an effect counts for each option that can have it. */
export class FaultCounter {
  readonly counts: CausedFaults = {};

  add(fault: NamedFault): void {
    this.counts[fault] = (this.counts[fault] ?? 0) + 1;
  }

  noteAction({ kind }: UntimedAction): void {
    for (const fault of FAULTS_OF_ACTIONS[kind] ?? []) this.add(fault);
  }

  noteMessage(effect: MessageEffect, isOfClient: boolean): void {
    if (effect === "impaired") return;
    if (effect === "cut" && isOfClient) return this.add("client-cuts");
    this.add(effect === "cut" ? "cuts" : effect);
    if (effect === "cut" || effect === "losses") this.add("hiccups");
  }
}
