import { mkdirSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { plainEnvironment } from "./environment.ts";
import type { Installation } from "./package.ts";
import { inProject } from "./project.ts";

/** Lets a shell in `dir` find the built program as `bft`. That is quicker than installing the package. */
export function linkProgram(dir: string, variables: NodeJS.ProcessEnv = {}): Installation {
  const bin = join(dir, "bin");
  mkdirSync(bin);
  symlinkSync(inProject("packages", "cli", "bin", "bft.js"), join(bin, "bft"));
  const { BFT_DIR: _, PATH, ...others } = { ...plainEnvironment(), ...variables };
  return { dir, env: { ...others, PATH: [bin, PATH].join(delimiter) } };
}
