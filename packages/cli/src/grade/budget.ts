import { readFileSync } from "node:fs";

/** On a busy machine, grading can take so many times as long. */
const SLOWNESS_MAX = 4;

/**
 * Begins the time for one program. The returned function says whether it is over. If others use the processors, it lasts longer, so that a
 * correct program does not lose points because of them.
 */
export function budgetOf(ms: number): () => boolean {
  const [began, before] = [Date.now(), processorTimes()];
  /** How many times as long everything takes because bft must wait for a processor. */
  const slowness = ({ ran, waited } = processorTimes()) =>
    ran === before.ran ? 1 : 1 + (waited - before.waited) / (ran - before.ran);
  return () => {
    const passed = Date.now() - began;
    return passed > ms && passed > ms * Math.min(slowness(), SLOWNESS_MAX);
  };
}

/** How long the main thread has used a processor, and how long it has waited for one. Only Linux says so. */
function processorTimes(): Readonly<Record<"ran" | "waited", number>> {
  try {
    const [ran = 0, waited = 0] = readFileSync("/proc/self/schedstat", "utf8").split(" ").map(Number);
    return { ran, waited };
  } catch {
    return { ran: 0, waited: 0 };
  }
}
