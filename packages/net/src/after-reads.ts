import { setRealImmediate } from "./real-time.js";

const due: (() => void)[] = [];

function runDue(): void {
  for (const work of due.splice(0)) work();
}

/**
 * Runs `work` once the event loop has read all its sockets. Unlike with `setImmediate`, no promise and no tick runs
 * between two pieces of work. So a hundred replies are first all checked, then all delivered, and the next requests all
 * signed, and then all written. Each of these steps stays in the processor's caches, and the receiver wakes up once.
 */
export function afterAllReads(work: () => void): void {
  if (due.push(work) === 1) setRealImmediate(runDue);
}
