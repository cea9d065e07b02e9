import { setImmediate, setTimeout } from "node:timers/promises";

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
