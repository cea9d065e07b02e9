import { setImmediate, setTimeout } from "node:timers/promises";
import type { Violation } from "@bft/observe";
import { type Plan, simulate } from "@bft/sim";
import { programNamed, renewPrograms } from "../user-code/custom-code.js";
import type { SeedRunner } from "./hunt.js";

// At its time limit, a CI service signals all processes of a job. A user's program then seems to crash.

/** The program can get its signal so much earlier than bft. */
const SIGNALS_APART_MS = 100;

/** True if bft has been told to stop, or is within a moment. */
export async function isAboutToStop(stopped: () => boolean): Promise<boolean> {
  if (!stopped()) await setTimeout(SIGNALS_APART_MS);
  // Node handles signals after its timers.
  await setImmediate();
  return stopped();
}

/** True if bft has been told to stop, and new processes of the program don't repeat this violation. */
export async function isCausedBySignal(
  { plan, violation }: Readonly<{ plan: Plan; violation: Violation }>,
  stopped: () => boolean,
): Promise<boolean> {
  if (programNamed(plan.protocol) === null || !(await isAboutToStop(stopped))) return false;
  renewPrograms();
  return simulate(plan).violation?.checker !== violation.checker;
}

/** Holds a violation back for a moment. If a signal comes meanwhile, the hunt abandons that seed. */
export function awaitingSignals(runner: SeedRunner, stopped: () => boolean): SeedRunner {
  return async (task) => {
    const outcome = await runner(task);
    if (outcome.violation !== null) await isAboutToStop(stopped);
    return outcome;
  };
}
