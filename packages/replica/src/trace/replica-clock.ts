import { existsSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readJson } from "@bft/basics/decode";
import { textIfThere } from "@bft/basics/files";
import { wallNow } from "@bft/net";
import * as v from "valibot";
import type { ClusterPaths } from "../cluster/paths.ts";
import { bootId, traceNow } from "../disk/host-clock.ts";

const measuredSchema = v.object({
  boot: v.nullable(v.string()),
  /**
   * How far the trace's clock is ahead of this host's wall clock.
   * Unlike `traceNow`, the wall clock survives a reboot.
   */
  aheadMs: v.pipe(v.number(), v.finite()),
  /** This host's boot at the measurement, and how far `traceNow` was then ahead of the wall clock. */
  here: v.exactOptional(v.object({ boot: v.nullable(v.string()), steadyAheadMs: v.pipe(v.number(), v.finite()) })),
});
export type MeasuredClock = v.InferOutput<typeof measuredSchema>;

/** More precise than `wallNow`, unless the computer has slept or its clock was set since this process started. */
export function wallClockMs(): number {
  const precise = performance.timeOrigin + performance.now();
  return Math.abs(precise - wallNow()) < 1000 ? precise : wallNow();
}

/** Call this whenever files come from a replica on another host. */
export function keepClock(paths: ClusterPaths, replica: number, measured: MeasuredClock): void {
  const here = { boot: bootId(), steadyAheadMs: traceNow() - wallClockMs() };
  writeFileSync(paths.clock(replica), JSON.stringify({ ...measured, here }), { mode: 0o600 });
}

/** Returns null if the replica runs on this host. */
export function measuredClock(paths: ClusterPaths, replica: number): MeasuredClock | null {
  const trace = paths.trace(replica);
  // After a change of the members, `trace` can be a link. `clock.json` is next to the real trace.
  const folder = existsSync(trace) ? dirname(realpathSync(trace)) : paths.replica(replica);
  return readJson(measuredSchema, textIfThere(join(folder, basename(paths.clock(replica)))) ?? "");
}

/** Add the result to a time in the replica's trace to get a time on the clock of this host. */
export function shiftOf({ boot, aheadMs, here }: MeasuredClock): number {
  // A replica with our boot id runs in a container or a test, and shares our clock.
  if (boot !== null && boot === bootId()) return 0;
  // The wall clock might have been set since the measurement.
  const isSameBoot = here !== undefined && here.boot !== null && here.boot === bootId();
  return (isSameBoot ? here.steadyAheadMs : traceNow() - wallClockMs()) - aheadMs;
}
