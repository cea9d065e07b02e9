import { simulate, type World } from "@bft/sim";
import type { TraceSlice } from "../recording/trace-slice.ts";
import type { RuleCall } from "./evaluations.ts";

/**
 * Watches the rules while `run` runs. `calls` returns those since the previous time.
 * The driver provides it, because this package cannot read files.
 */
export type Tracer = (run: (calls: () => readonly RuleCall[]) => void) => void;

/** A traced step is slow, and its notes take memory. So the report of a longer run quotes no lines. */
export const TRACED_STEPS_MAX = 50_000;
/** The same for the statements that the rules run, because one step can search a long list. */
const TRACED_CALLS_MAX = 2_000_000;
/** Once stalled replicas get, send and remember nothing new, so many further steps show all that they still do. */
const RESTING_STEPS = 1_500;

const tooLong = new WeakSet<TraceSlice>();

/** Runs the plan again, and gives `onStep` what the rules have done in each step. False if the run is too long. */
export function trace(
  slice: TraceSlice,
  tracer: Tracer,
  onStep: (replica: number, tick: number, calls: readonly RuleCall[]) => void,
): boolean {
  const { plan, end, reactions, letters, violation } = slice;
  const news = [reactions.at(-1)?.tick ?? 0, ...letters.flatMap(({ takings }) => [...takings.values()].flat())];
  const restsAt = news.reduce((latest, each) => Math.max(latest, each));
  const last = violation.checker === "liveness" ? Math.min(end, restsAt + RESTING_STEPS) : end;
  let tick = 0;
  let traced = 0;
  let world: World | undefined;
  if (last === 0 || last > TRACED_STEPS_MAX || tooLong.has(slice)) return false;
  tracer((calls) => {
    simulate(plan, () => {}, [], {
      onWorld(started) {
        world = started;
      },
      onStep({ replica }) {
        tick += 1;
        const latest = tick <= last ? calls() : [];
        traced += latest.length;
        if (tick <= last) onStep(replica, tick, latest);
        if (tick === last || traced > TRACED_CALLS_MAX) world?.end();
      },
    });
  });
  if (traced > TRACED_CALLS_MAX) tooLong.add(slice);
  return traced <= TRACED_CALLS_MAX;
}
