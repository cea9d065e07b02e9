import { readFileSync } from "node:fs";
import { transformSync } from "esbuild";
import { inProject } from "./project.ts";

/** The source of a built-in protocol of one file. */
export function oneFileSource(name: string): string {
  return readFileSync(inProject("packages", "core", "src", "protocols", "one-file", `${name}.ts`), "utf8");
}

/** The default export of a module in TypeScript that imports only types. */
export async function defaultExportOf(source: string) {
  const { code } = transformSync(source, { loader: "ts" });
  return (await import(`data:text/javascript,${encodeURIComponent(code)}`)).default;
}
