import { execFile } from "node:child_process";
import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { inProject } from "./project.ts";

const run = promisify(execFile);

/** A temporary project outside the clone, which has the npm package. The caller removes it. */
export interface Installation {
  readonly dir: string;
  /** The environment for commands, in which `bft` is the installed program, and npm has a cache of its own. */
  readonly env: NodeJS.ProcessEnv;
}

export async function installPackage(): Promise<Installation> {
  const dir = await mkdtemp(join(tmpdir(), "bft-package-"));
  const { BFT_DIR: _, PATH, ...others } = process.env;
  const env = {
    ...others,
    PATH: [join(dir, "node_modules", ".bin"), PATH].join(delimiter),
    npm_config_prefix: join(dir, "prefix"),
    npm_config_cache: join(dir, "cache"),
  };
  // `npm test` has already built the program.
  const packing = run("npm", ["pack", "--json", "--ignore-scripts", "--pack-destination", dir], { cwd: inProject() });
  // Up to version 11, npm prints a list. Later versions print an object.
  const packed = Object.values<{ filename: string }>(JSON.parse((await packing).stdout));
  await writeFile(join(dir, "package.json"), JSON.stringify({ private: true, type: "module" }));
  await run("npm", ["install", "--no-audit", "--no-fund", `./${packed[0]?.filename}`], { cwd: dir, env });
  return { dir, env };
}
