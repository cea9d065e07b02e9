import { spawnSync } from "node:child_process";

/** One version of each release that build.sh supports. */
export const VERSIONS = { "1.26": "go1.26.8", "1.27": "go1.27.1" };

export function installedRelease(): string | null {
  const version = String(spawnSync("go", ["version"]).stdout);
  return Object.keys(VERSIONS).find((release) => version.includes(` go${release}`)) ?? null;
}
