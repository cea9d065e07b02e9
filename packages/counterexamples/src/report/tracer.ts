import { simulate, type World } from "@bft/sim";
import type { TraceSlice } from "../recording/trace-slice.js";
import type { RuleCall } from "./evaluations.js";

/**
 * Watches the rules while `run` runs. `calls` returns those since the previous time.
 * The driver provides it, because this package cannot read files.
 */
export type Tracer = (run: (calls: () => readonly RuleCall[]) => void) => void;

/** Runs the plan again up to the tick `last`, and gives `onStep` what the rules have done in each step. */
export function trace(
  { plan }: TraceSlice,
  tracer: Tracer,
  last: number,
  onStep: (replica: number, tick: number, calls: readonly RuleCall[]) => void,
): void {
  let tick = 0;
  let world: World | undefined;
  if (last === 0) return;
  tracer((calls) => {
    simulate(plan, () => {}, [], {
      onWorld(started) {
        world = started;
      },
      onStep({ replica }) {
        tick += 1;
        if (tick <= last) onStep(replica, tick, calls());
        if (tick === last) world?.end();
      },
    });
  });
}
