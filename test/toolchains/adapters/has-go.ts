import { spawnSync } from "node:child_process";

/** Whether the installed Go is the release that build.sh supports. */
export const hasGo = (): boolean => / go1\.27(?!\d)/.test(String(spawnSync("go", ["version"]).stdout));
