import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { bundled } from "../command-line/bundled.ts";

/**
 * The files of a protocol or a node in TypeScript, by name.
 * If the project has not installed `bft-cli`, the compiler needs a copy of the types next to the file.
 */
export function withTypes(file: string, source: string, kind: "protocol" | "node" = "protocol"): Record<string, string> {
  const copy = `bft-${kind}.d.ts`;
  if (isInstalledIn(process.cwd())) return { [file]: source };
  const main = { [file]: `/// <reference path="./${copy}" />\n${source}` };
  if (existsSync(copy)) return main;
  const types = readFileSync(bundled(`${kind}.d.ts`), "utf8").replace(/^export \{\};\n/m, "");
  return {
    ...main,
    [copy]: `// The types of bft. A project that has installed bft-cli does not need this copy.\ndeclare module "bft-cli/${kind}" {\n${types}}\n`,
  };
}

function isInstalledIn(folder: string): boolean {
  return existsSync(join(folder, "node_modules", "bft-cli")) || (dirname(folder) !== folder && isInstalledIn(dirname(folder)));
}

/** `bft` itself ignores the types. */
export function typeCheckOf(file: string): string {
  return `npx -p typescript@7 tsc --ignoreConfig --strict --noEmit ${file}`;
}
