import { isMainThread } from "node:worker_threads";
import { workingOn } from "@bft/search";
import type { Plan } from "@bft/sim";
import { countWork } from "@bft/sim/work";
import type { SearchThread, SteppedSearch } from "../../src/runner/loop.ts";
import { serveThread } from "../../src/runner/threads.ts";

type ToyEvent =
  "findsAt" | "throwsAt" | "blocksAt" | "exitsAt" | "endsAt" | "floodsAt" | "leaksAt" | "stallsFrom" | "stallsUntil";

/** Each step of this search is one second of work. The fields say at which step something happens. */
export type ToyOrder = Partial<Record<ToyEvent, number>>;

export function startToy(order: ToyOrder, thread: SearchThread<number>): SteppedSearch<number> {
  const plan = { seed: 1 } as Plan;
  const { stallsFrom = 0, stallsUntil = 0 } = order;
  let steps = 0;
  return {
    step() {
      steps += 1;
      countWork("step of a classic", 1_000_000 - STEP_MICROSECONDS);
      if (steps === order.findsAt) thread.onFound(steps);
      if (steps === order.throwsAt) throw new Error("the toy is broken");
      if (steps === order.blocksAt) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      if (steps === order.exitsAt) process.exit();
      if (steps === order.floodsAt) workingOn({ script: () => plan, isStall: false }, flood);
      if (steps === order.leaksAt) workingOn({ script: () => plan, isStall: false }, leak);
    },
    progress: () => steps,
    isOver: () => steps === order.endsAt,
    stalling: () => (steps >= stallsFrom && steps < stallsUntil ? [plan] : []),
  };
}

/** The runner counts so much for each step itself. */
const STEP_MICROSECONDS = 20;

function flood(): never {
  for (;;) countWork("step of a replica");
}

function leak(): never {
  const kept: Uint8Array[] = [];
  for (;;) {
    // The buffers are never touched, so they need hardly any real memory. The wait keeps their number small.
    kept.push(new Uint8Array(16 * 2 ** 20));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    countWork("step of a replica");
  }
}

if (!isMainThread) await serveThread(startToy);
