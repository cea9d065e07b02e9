// @ts-check
import { existsSync, readdirSync, realpathSync } from "node:fs";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), "..", "..");

/** @param {...string} parts */
export function inRoot(...parts) {
  return path.join(root, ...parts);
}

/**
 * Whether Node.js was started with this module, perhaps through a link.
 * @param {string} url its `import.meta.url`
 */
export function isMain(url) {
  const [, program = ""] = process.argv;
  return existsSync(program) && realpathSync(program) === fileURLToPath(url);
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

/**
 * Lists all files in a folder and its subfolders, as paths relative to the folder. Does not follow links.
 * @param {string} dir
 * @returns {string[]}
 */
export function filesIn(dir) {
  if (!existsSync(dir)) return [];
  return readdirSync(dir, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return filesIn(path.join(dir, entry.name)).map((file) => path.join(entry.name, file));
    // On some disks, macOS puts a file ._x.ts beside each x.ts.
    return entry.isFile() && !entry.name.startsWith("._") ? [entry.name] : [];
  });
}

/**
 * Without its types, because checking the scripts would otherwise check most packages once more.
 * @param {string} file within `packages`
 */
export const importSource = (file) => import(pathToFileURL(inRoot("packages", file)).href);
