import { type ExecutedRequest, isCodeOperation, type UntimedEvent } from "@bft/core";
import type { Milestone } from "../plan/plan.ts";

/** Notices when a change takes effect on the first correct replica. The other replicas are then still before it. */
export class Milestones {
  /** The sequence number at which each milestone was last reached. */
  readonly reached = new Map<Milestone, number>();
  #isUpgrading: boolean;

  /** @param isUpgrading true if the cluster begins with the rules of an earlier release */
  constructor(isUpgrading: boolean) {
    this.#isUpgrading = isUpgrading;
  }

  /** The milestones that a correct replica reaches with this event, before any other one. */
  firstIn(event: UntimedEvent & { readonly seq: number | null }, hasTodaysRules: () => boolean): readonly Milestone[] {
    const milestone = milestoneIn(event);
    if (milestone === null || event.seq === null || event.seq <= (this.reached.get(milestone) ?? -1)) return [];
    this.reached.set(milestone, event.seq);
    if (milestone !== "epoch" || !this.#isUpgrading || !hasTodaysRules()) return [milestone];
    this.#isUpgrading = false;
    this.reached.set("change of rules", event.seq);
    return [milestone, "change of rules"];
  }
}

function milestoneIn(event: UntimedEvent): Milestone | null {
  switch (event.kind) {
    case "epoch-began":
      return "epoch";
    case "ended":
      return "end of a cluster";
    case "cluster-entered":
      return "start of a cluster";
    case "state-installed":
      return "state transfer";
    case "checkpoint-stable":
      return "checkpoint";
    case "executed":
      return event.requests.some(startsCode) ? "change of code" : null;
    default:
      return null;
  }
}

function startsCode({ operations: [operation = ""], results: [result] }: ExecutedRequest): boolean {
  return isCodeOperation(operation) && operation.includes('["start",') && result?.ok === true;
}
