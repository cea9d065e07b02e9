import path from "node:path";
import { manualPage, type PageName } from "../../packages/basics/src/manual.ts";

/** Returns the absolute path of a file or folder in the project. */
export function inProject(...parts: readonly string[]): string {
  return path.join(import.meta.dirname, "..", "..", ...parts);
}

/** Returns the absolute path of a page of the manual. */
export function inManual(name: PageName): string {
  return inProject(manualPage(name));
}
