import { execFileSync } from "node:child_process";
import { inProject } from "./project.ts";

const PROGRAM = inProject("packages", "cli", "bin", "bft.js");

/** Tests of real processes and of planted bugs need a build. `npm test` has made one, but plain `mocha` has not. */
export function requireBuild(): void {
  if (process.env["BFT_BUILT"] === PROGRAM) return;
  // Editors read Mocha's report from standard output.
  execFileSync(process.execPath, [inProject("scripts", "build.ts")], { stdio: ["ignore", 2, 2] });
  process.env["BFT_BUILT"] = PROGRAM;
}
