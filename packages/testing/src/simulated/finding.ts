import { harmOf } from "@bft/observe";
import type { Finding, Route } from "@bft/search";
import { changeablePlan, type Plan, type Signature, signatureOf } from "@bft/sim";
import { idOf } from "../folder/known.js";
import { latestCrashIn, renewPrograms } from "../user-code/custom-code.js";

/** A finding with its signature. */
export type SimulatedFinding = Signature & Readonly<{ id: string; plan: Plan; route: Route | undefined }>;

export function identified({ plan: found, violation, route }: Pick<Finding, "plan" | "violation" | "route">): SimulatedFinding {
  if (found.inputs !== undefined) return sightingOfAttack(found, violation);
  // If somebody has killed the processes of a program, its crash must not repeat.
  if (harmOf(violation.checker) === "crash") renewPrograms();
  const plan = changeablePlan(found, violation);
  const signature = signatureOf(plan, violation, latestCrashIn);
  return { ...signature, id: idOf({ ...signature, checker: violation.checker }), plan, route };
}

/** Each size of a single-shot protocol has its own findings, so that a known attack on three replicas hides none on four. */
function sightingOfAttack(plan: Plan, violation: Finding["violation"]): SimulatedFinding {
  const { checker } = violation;
  const { symptom: ending } = signatureOf(plan, violation, latestCrashIn);
  const signature = { symptom: `${ending} with ${plan.replicas} replicas and f = ${plan.faults}`, needs: [] };
  const id = idOf({ ...signature, checker }, checker === "broke" ? "crash" : checker);
  return { ...signature, violation, id, plan, route: undefined };
}
