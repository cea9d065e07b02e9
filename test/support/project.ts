import { existsSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { manualPage, type PageName } from "@bft/basics/manual";

function findRoot(from: string): string {
  return existsSync(path.join(from, "pnpm-workspace.yaml")) ? from : findRoot(path.dirname(from));
}

/** The project's root folder. Compiled tests are in build/test, so a relative path would not lead there. */
const projectRoot = findRoot(path.dirname(fileURLToPath(import.meta.url)));

/** Returns the absolute path of a file or folder in the project. */
export function inProject(...parts: readonly string[]): string {
  return path.join(projectRoot, ...parts);
}

/** Returns the absolute path of a page of the manual. */
export function inManual(name: PageName): string {
  return inProject(manualPage(name));
}
