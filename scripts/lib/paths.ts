import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";

export const root = path.resolve(import.meta.dirname, "..", "..");

export function inRoot(...parts: string[]) {
  return path.join(root, ...parts);
}

export const packageNames = [
  "core",
  "basics",
  "net",
  "modules",
  "replica",
  "nodes",
  "observe",
  "lies",
  "sim",
  "counterexamples",
  "search",
  "cluster",
  "play",
  "gateway",
  "grader",
  "testing",
  "cli",
];

/** Lists all files in a folder and its subfolders, as paths relative to the folder. Does not follow links. */
export function filesIn(dir: string): string[] {
  if (!existsSync(dir)) return [];
  return readdirSync(dir, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return filesIn(path.join(dir, entry.name)).map((file) => path.join(entry.name, file));
    // On some disks, macOS puts a file ._x.ts beside each x.ts.
    return entry.isFile() && !entry.name.startsWith("._") ? [entry.name] : [];
  });
}

/**
 * Without its types, because checking the scripts would otherwise check most packages once more.
 * @param file within `packages`
 */
export const importSource = (file: string) => import(pathToFileURL(inRoot("packages", file)).href);
