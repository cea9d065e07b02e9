import { replicaList, truthy } from "@bft/core";
import type { Heal } from "./plan.ts";

/** The replicas that stay deaf or mute after the faults. They count as faulty, so they need not make progress. */
export function oneWayReplicas({ deaf = [], mute = [] }: Heal): readonly number[] {
  return [...deaf, ...mute];
}

/** One sentence for each direction in which links stay broken. */
export function oneWayTexts({ deaf = [], mute = [] }: Heal): readonly string[] {
  return truthy([
    deaf.length > 0 && `Nothing reaches ${replicaList(deaf)} any more, which can still send.`,
    mute.length > 0 && `No message arrives from ${replicaList(mute)} any more, which can still receive.`,
  ]);
}
