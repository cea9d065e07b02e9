import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { orNull } from "../errors.js";

let boot: string | null = null;

/**
 * Returns an id that changes whenever the machine starts, or null if the id is unknown. Two clock times can be compared only if
 * both have the same id.
 */
export function bootId(): string | null {
  boot ??= orNull(() =>
    process.platform === "darwin"
      ? execFileSync("sysctl", ["-n", "kern.bootsessionuuid"], { encoding: "utf8" }).trim()
      : readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim(),
  );
  return boot;
}

/** Returns milliseconds on CLOCK_MONOTONIC. All processes on the machine share this clock. A reboot resets the clock. */
export function traceNow(): number {
  return Math.round(Number(process.hrtime.bigint()) / 1000) / 1000;
}
