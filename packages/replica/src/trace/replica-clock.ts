import { existsSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import * as v from "valibot";
import type { ClusterPaths } from "../cluster/paths.js";
import { bootId, traceNow } from "../disk/machine-clock.js";
import { readJson, textIfThere } from "../text.js";

/** Which times in a trace can be compared, and how they relate to the clock of this machine. */
export interface TraceClock {
  /** Events from another boot are left out. */
  readonly boot: string | null;
  readonly shiftMs: number;
}

const measuredSchema = v.object({
  boot: v.nullable(v.string()),
  /** How far the trace's clock is ahead of this machine's wall clock. We use the wall clock because a reboot doesn't reset it. */
  aheadMs: v.pipe(v.number(), v.finite()),
});
export type MeasuredClock = v.InferOutput<typeof measuredSchema>;

export function wallClockMs(): number {
  return performance.timeOrigin + performance.now();
}

/** Call this whenever files come from a replica on another machine. */
export function keepClock(paths: ClusterPaths, replica: number, measured: MeasuredClock): void {
  writeFileSync(paths.clock(replica), JSON.stringify(measured), { mode: 0o600 });
}

/** Returns null if the replica runs on this machine. */
export function measuredClock(paths: ClusterPaths, replica: number): MeasuredClock | null {
  const trace = paths.trace(replica);
  // In the folder of an earlier cluster, a link leads to the trace. `clock.json` is next to the real trace, not next to the link.
  const folder = existsSync(trace) ? dirname(realpathSync(trace)) : paths.replica(replica);
  return readJson(measuredSchema, textIfThere(join(folder, basename(paths.clock(replica)))) ?? "");
}

/** Estimates the times of a replica on another machine. Returns null if the replica runs on this machine. */
export function clockOf(paths: ClusterPaths, replica: number): TraceClock | null {
  const measured = measuredClock(paths, replica);
  if (measured === null) return null;
  const { boot, aheadMs } = measured;
  // If the boot id is ours, the replica runs in a container or a test on this machine, and shares our clock.
  const isOurs = boot !== null && boot === bootId();
  return { boot, shiftMs: isOurs ? 0 : traceNow() - wallClockMs() - aheadMs };
}
