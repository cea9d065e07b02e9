import { cpSync, lstatSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";

const FOLDER = "moments";
/** The files of crash.ts are no part of the disk. */
const IGNORED = /^(moments|plan|changes|crash)/;

/** Returns the folder with a copy of the disk from before this change. */
export function momentOf(home: string, change: number): string {
  return join(home, FOLDER, String(change));
}

export function copyTo(to: string, from: string): void {
  // At first, there can be nothing to copy.
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from))
    if (!IGNORED.test(name))
      cpSync(join(from, name), join(to, name), {
        recursive: true,
        verbatimSymlinks: true,
        filter: (path) => !lstatSync(path).isSocket(),
      });
}
