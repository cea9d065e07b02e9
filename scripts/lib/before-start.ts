import { accessSync, constants } from "node:fs";
import { inRoot, root } from "./paths.ts";
import { confirmUntouched, isBuiltFrom, isThere, stampOf } from "./sources.ts";

/**
 * Builds the program of a clone if its sources have changed. `packages/cli/bin/bft.js` calls this.
 * @returns whether the program can run
 */
export async function buildIfChanged(): Promise<boolean> {
  if (confirmUntouched()) return true;
  if (isThere() && !canBuild()) {
    if (!isBuiltFrom(stampOf()))
      process.stderr.write(`warning: this bft is older than its source; let the owner of ${root} run npm run build there\n`);
    return true;
  }
  const { spawnSync } = await import("node:child_process");
  const { status } = spawnSync(process.execPath, [inRoot("scripts", "build.ts"), "program"], { stdio: ["ignore", 2, 2] });
  if (status === 0) return true;
  // A mistake in the source must not keep a cluster running.
  const stopsCluster = process.argv[2] === "down" && isThere();
  if (stopsCluster) process.stderr.write("warning: using the last build that has succeeded\n");
  return stopsCluster;
}

function canBuild() {
  try {
    accessSync(inRoot("packages", "cli", "bundle"), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
