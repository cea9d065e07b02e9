import type { Fault } from "@bft/basics/faults";
import { actionsOfFault } from "../plan/actions.ts";
import type { Ids, UntimedAction } from "../plan/plan.ts";

type Cut = UntimedAction & { kind: "cut" };

/** The faults that last until `heal`. */
const LINK_FAULTS: readonly UntimedAction["kind"][] = ["cut", "cut-client", "clog", "lose", "hold", "isolate", "impair"];

/**
 * Turns the `partition` lines of one script into actions. As on a real cluster, a partition replaces the previous
 * partition, and leaves all other faults alone.
 *
 * bft writes no such line, but only its actions. So the transcripts that any release has written don't depend on this.
 */
export class Partitions {
  readonly #replicas: number;
  /** Those of the latest partition. */
  #cuts: readonly Cut[] = [];
  /** The links that a `part` line has cut, as `from>to`. */
  readonly #parted = new Set<string>();
  #hasOtherFaults = false;

  constructor(replicas: number) {
    this.#replicas = replicas;
  }

  actionsOf(partition: Fault & { kind: "partition" }): readonly UntimedAction[] {
    const healAndCuts = actionsOfFault(partition, this.#replicas);
    const before = this.#cuts;
    this.#cuts = healAndCuts.filter((action) => action.kind === "cut");
    if (!this.#hasOtherFaults) return healAndCuts;
    return [...before.flatMap((cut) => this.#ending(cut)), ...this.#cuts];
  }

  /** Gets each action that comes from another line. */
  note(action: UntimedAction): void {
    this.#hasOtherFaults ||= LINK_FAULTS.includes(action.kind);
    if (action.kind === "cut" && action.partition) for (const link of linksOf(action)) this.#parted.add(link);
    const endsParts = action.kind === "rejoin" || (action.kind === "impair" && action.impairment === null);
    if (endsParts) for (const link of linksOf(action)) this.#parted.delete(link);
    if (action.kind !== "mend") return;
    this.#cuts = [];
    this.#parted.clear();
    this.#hasOtherFaults = false;
  }

  #ending(cut: Cut): readonly UntimedAction[] {
    return cut.from.flatMap((sender): readonly UntimedAction[] => {
      const to = cut.to.filter((receiver) => !this.#parted.has(`${sender}>${receiver}`));
      return to.length === 0 ? [] : [{ kind: "rejoin", from: [sender], to }];
    });
  }
}

function linksOf({ from, to }: Readonly<Record<"from" | "to", Ids>>): readonly string[] {
  return from.flatMap((sender) => to.map((receiver) => `${sender}>${receiver}`));
}
