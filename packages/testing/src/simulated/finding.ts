import { possibleNeeds, signatureOf, type ViolationSignature } from "@bft/counterexamples";
import { harmOf, isLead, riskOf } from "@bft/observe";
import type { Finding } from "@bft/search";
import { changeablePlan } from "@bft/sim";
import { idOf } from "../folder/ids.ts";
import { placesShortener } from "../folder/places.ts";
import type { TestFinding } from "../pipeline/subject.ts";
import type { Timetable } from "../runner/timetable.ts";
import { latestCrashIn, renewPrograms } from "../user-code/custom-code.ts";

/** A finding of the simulator, with its id. It is plain data, so a worker can send it. */
export interface SimulatedFinding extends TestFinding, Finding {
  /** Only for a crash: its symptoms in earlier releases. */
  readonly formerSymptoms?: readonly string[] | undefined;
}

/** Gives a run of a protocol with a log its id. This repeats the run, once more for each kind of fault in it. */
export function identified({ plan: found, violation, route }: Finding): SimulatedFinding {
  // If somebody has killed the processes of a program, its crash must not repeat.
  if (harmOf(violation.checker) === "crash") renewPrograms();
  const plan = changeablePlan(found, violation);
  const signature = signatureOf(plan, violation, latestCrashIn);
  return simulatedFinding({ plan, violation, route }, signature);
}

/** The symptom of a violation whose run there was no time to repeat. A replay gives it its true id. */
export const NOT_EXAMINED = "there was no time to examine how this run ends";
export const AFTER_ERROR = "an error has prevented examining how this run ends";

/** Like `identified`. But a violation must never get lost, so it gets an id even if those runs are cut short. */
export function identifiedInTime(run: Finding, timetable: Timetable): SimulatedFinding {
  return timetable.within("identifying", () => identified(run)) ?? unexamined(run);
}

/** A finding with a provisional id. */
export function unexamined(run: Finding, why = NOT_EXAMINED): SimulatedFinding {
  return simulatedFinding(run, { symptom: why, title: why, needs: [] });
}

/** @param word begins the id. By default, it is the kind of violation, such as "fork" */
export function simulatedFinding(
  run: Finding,
  signature: Omit<ViolationSignature, "violation">,
  word?: string,
): SimulatedFinding {
  const { plan, violation } = run;
  const { checker } = violation;
  const { symptom, title = symptom, needs, formerSymptoms, quotingSymptom } = signature;
  // A fault that only changed the quoted bytes counted as needed, so the former id can have further needs.
  const formerNeeds = possibleNeeds().filter((some) => needs.every((fault) => some.includes(fault)));
  return {
    ...run,
    id: idOf({ checker, symptom, needs }, word),
    checker,
    symptom,
    title,
    needs,
    formerSymptoms,
    ...(quotingSymptom && { formerIds: formerNeeds.map((some) => idOf({ checker, symptom: quotingSymptom, needs: some })) }),
    what: placesShortener(plan.protocol)(violation.what),
    // To get past an invariant, the search has left out its checker.
    leads: isLead(checker) ? [] : (plan.without ?? []).filter(isLead),
    isPreliminary: riskOf(checker) !== null,
  };
}
