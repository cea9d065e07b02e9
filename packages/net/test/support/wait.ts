import { setImmediate as turn } from "node:timers/promises";

/** Waits for one whole turn of the event loop. */
export { turn };

const DEADLINE_MS = 45_000;

/**
 * Resolves once `holds` returns true. Checks it once per turn of the event loop.
 * @throws Error that names `what` if this takes too long.
 */
export async function until(what: string, holds: () => boolean): Promise<void> {
  const deadline = performance.now() + DEADLINE_MS;
  while (!holds()) {
    if (performance.now() > deadline) throw new Error(`timed out after ${DEADLINE_MS} ms while waiting for ${what}`);
    await turn();
  }
}

/** Gives data on loopback sockets enough time to arrive. Call this before asserting that nothing happened. */
export async function turns(): Promise<void> {
  for (let i = 0; i < 50; i++) await turn();
}
