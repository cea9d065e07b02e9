import { truthy } from "@bft/core";
import { isSteered, lyingReplicas, oneWayReplicas, type Plan } from "@bft/sim";

/**
 * What the fault model allows an adversary, besides losing and delaying messages and firing timers early. Each search
 * notes those that it has used, and a verdict names the others with these words.
 */
export const FREEDOMS = {
  liars: "liars",
  "stops-for-good": "replicas that stop for good",
  "one-way-links": "replicas that stay deaf or mute",
  "timely-order": "an adversary that orders timely messages",
  "liars-together": "liars that work together",
  "uneven-stakes": "uneven stakes",
  "postponed-timers": "liars that keep restarting timers",
  "hurried-views": "liars that end views early",
  "reused-values": "lies made of earlier certificates and values",
  restarts: "restarts",
  "restarts-after-promises": "restarts just after a vote or a timeout",
  "crashes-within-steps": "crashes between two writes",
  "power-failures": "power failures",
  "lost-disks": "lost disks",
  "more-requests": "more than two requests",
  checkpoints: "checkpoints",
  "lying-clients": "lying clients",
  "new-members": "changes of the members",
} as const;

/** The name of one of the `FREEDOMS`. */
export type Freedom = keyof typeof FREEDOMS;

/** What a search does about each freedom. `never` is the reason why it can't draw one. */
export type Freedoms = Readonly<Record<Freedom, "drawn" | { readonly never: string }>>;

/** The reason of all targets for what needs many requests. */
export const ONLY_IN_WHOLE_RUNS = { never: "its runs have a few requests of correct clients, and no operator" };

/** The reason of all targets for a fault that outlasts the others. */
export const ALL_LINKS_HEAL = { never: "all its links work again when the faults end" };

/** The reason of the targets that run only the rules of a protocol. */
export const NO_DISKS = { never: "it runs the rules without the runtime, which keeps the disk and the checkpoints" };

/** The reason of the targets that repeat a run to get to a state. */
export const NO_COPIES = { never: "such lies are found by trying them on a copy of a replica, and it can't copy one" };

/** @param executed the highest sequence number that the run has reached */
export function freedomsIn(plan: Plan, executed: number): readonly Freedom[] {
  const { actions, heal, replicas, settings, lyingClients } = plan;
  const kinds = new Set(actions.map(({ kind }) => kind));
  const liars = lyingReplicas(plan).length;
  const oneWay = heal.core.length === 0 ? 0 : oneWayReplicas(heal).length;
  const isWithinStep = actions.some((each) => each.kind === "ambush" || ("effects" in each && each.effects > 0));
  return truthy<Freedom>([
    liars > 0 && "liars",
    liars > 1 && "liars-together",
    heal.core.length > 0 && heal.core.length + liars + oneWay < replicas && "stops-for-good",
    oneWay > 0 && "one-way-links",
    new Set(plan.stakes).size > 1 && "uneven-stakes",
    isSteered(plan) && "timely-order",
    kinds.has("restart") && "restarts",
    isWithinStep && "crashes-within-steps",
    kinds.has("power-cut") && "power-failures",
    (kinds.has("wipe") || kinds.has("damage")) && "lost-disks",
    actions.filter(({ kind }) => kind === "submit").length > 2 && "more-requests",
    executed >= settings.checkpointInterval && "checkpoints",
    lyingClients.length > 0 && "lying-clients",
    (kinds.has("replace") || kinds.has("grow") || kinds.has("shrink")) && "new-members",
  ]);
}
