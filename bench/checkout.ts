// A benchmark can run the code of another checkout, to compare the two.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

export function isBuilt(checkout: string): boolean {
  return existsSync(join(checkout, "build", "rules"));
}

/** @param source a path from the root. Release 0.14.0 can run only its compiled form */
export function moduleIn<Module>(checkout: string, source: string): Promise<Module> {
  const compiled = (source.startsWith("test/") ? `build/test/${source}` : source.replace("/src/", "/dist/")).replace(/ts$/, "js");
  const runsSources = existsSync(join(checkout, "test", "support", "loader.ts"));
  return import(pathToFileURL(join(checkout, runsSources ? source : compiled)).href);
}
