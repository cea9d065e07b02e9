import { isMainThread } from "node:worker_threads";
import type { Plan } from "@bft/sim";
import { countWork } from "@bft/sim/work";
import type { SearchThread, SteppedSearch } from "../../src/runner/loop.js";
import { serveThread } from "../../src/runner/threads.js";

/** Each step of this search is one second of work. The fields say at which step something happens. */
export type ToyOrder = Partial<Record<"findsAt" | "stallsUntil" | "throwsAt" | "blocksAt" | "exitsAt" | "endsAt", number>>;

export function startToy(order: ToyOrder, thread: SearchThread<number>): SteppedSearch<number> {
  const paused = { seed: 1 } as Plan;
  let steps = 0;
  return {
    step() {
      steps += 1;
      countWork("step of a classic", 1_000_000);
      if (steps === order.findsAt) thread.onFound(steps);
      if (steps === order.throwsAt) throw new Error("the toy is broken");
      if (steps === order.blocksAt) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      if (steps === order.exitsAt) process.exit();
    },
    progress: () => steps,
    isOver: () => steps === order.endsAt,
    // A run that begins to stall during the overtime must not prolong it.
    stalling: () => (steps < (order.stallsUntil ?? 0) ? [paused] : [{ ...paused }]),
  };
}

if (!isMainThread) await serveThread(startToy);
