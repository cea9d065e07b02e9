import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { orNull } from "@bft/basics/errors";
import { realHrtime } from "@bft/net";

export { wallNow } from "@bft/net";

let boot: string | null = null;

/** Changes whenever the machine starts, and is null if unknown. Only times from the same boot can be compared. */
export function bootId(): string | null {
  boot ??= orNull(() =>
    process.platform === "darwin"
      ? execFileSync("sysctl", ["-n", "kern.bootsessionuuid"], { encoding: "utf8" }).trim()
      : readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim(),
  );
  return boot;
}

/**
 * Milliseconds on the steady clock, which all processes of a host share, and nobody can set.
 * While the host sleeps, this clock stands still on Linux, and runs on macOS.
 */
export function traceNow(): number {
  return Math.round(Number(realHrtime()) / 1000) / 1000;
}
