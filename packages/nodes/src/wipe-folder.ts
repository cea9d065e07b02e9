import { readdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";

/** Deletes all in `dir` but these files and folders. It follows no link. */
export function wipeFolder(dir: string, keeps: readonly string[]): void {
  const kept = keeps.map((path) => resolve(dir, path));
  for (const entry of readdirSync(dir, { withFileTypes: true })) {
    const path = resolve(dir, entry.name);
    if (kept.includes(path)) continue;
    if (!kept.some((each) => each.startsWith(join(path, "/")))) rmSync(path, { recursive: true, force: true, maxRetries: 3 });
    else if (entry.isDirectory()) wipeFolder(path, kept);
  }
}
