import { range } from "@bft/core";
import type { Script, TimedStep } from "./script.ts";

/** For these faults of a lecture: the state in which a replica must be, and the one in which it is afterwards. */
const CHANGES = {
  kill: ["running", "down"],
  pause: ["running", "paused"],
  resume: ["paused", "running"],
  byzantine: ["running", "running"],
  restart: [null, "running"],
} as const;

/** A lecture doesn't refuse what nobody can do, such as to resume a dead replica. Its screens would then mean nothing. */
function isPossible(steps: readonly TimedStep[]): boolean {
  const states = new Map<number, string>();
  for (const { step } of steps) {
    if (typeof step !== "object" || !("replicas" in step)) continue;
    const [before, after] = CHANGES[step.kind];
    if (before !== null && step.replicas.some((id) => (states.get(id) ?? "running") !== before)) return false;
    for (const id of step.replicas) states.set(id, after);
  }
  return true;
}

/** Removes steps, one at a time or two in a row, as long as the script stays wanted. */
export function shrunk(script: Script, isWanted: (script: Script) => boolean): Script {
  for (const count of [1, 2])
    for (const index of range(script.steps.length).reverse()) {
      const steps = script.steps.toSpliced(index, count);
      const isPlayable = steps.length > 0 && (script.stage === "run" || isPossible(steps));
      if (isPlayable && isWanted({ ...script, steps })) return shrunk({ ...script, steps }, isWanted);
    }
  return script;
}
