import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire, SourceMap } from "node:module";
import { dirname, resolve } from "node:path";
import { Script } from "node:vm";
import type { BuildFailure } from "esbuild";
import { requireUtf8File, TextError } from "../text.js";
import type { ClusterPaths } from "./paths.js";

const BUILD = { bundle: true, write: false, platform: "node", format: "cjs", target: "node20", logLevel: "silent" } as const;

/** Loads esbuild only when it is needed, because it is slow to load. */
const esbuild = () => createRequire(import.meta.url)("esbuild") as typeof import("esbuild");

/** Bundles a user's module into one CommonJS script. @throws RangeError that says what is wrong, and where */
export function builtModule(name: string): string {
  try {
    requireUtf8File(resolve(name), name);
    const { outputFiles, metafile } = esbuild().buildSync({ ...BUILD, entryPoints: [resolve(name)], metafile: true });
    for (const path of Object.keys(metafile.inputs)) requireUtf8File(path);
    return outputFiles[0]?.text ?? "";
  } catch (error) {
    if (error instanceof TextError) throw new RangeError(error.message, { cause: error });
    const [first] = (error as Partial<BuildFailure>).errors ?? [];
    if (first === undefined) throw error;
    const { text, location } = first;
    if (location === null) throw new RangeError(`there is no file ${name}; name a module, such as ./mine.js`);
    throw new RangeError(`${name}:${location.line}:${location.column + 1}: ${text}`);
  }
}

/** Converts a position in `builtModule(name)` to a position in the user's files, such as `mine.js:12:7`. Returns null if there is none. */
export function placeInSource(name: string, line: number, column: number): string | null {
  const built = esbuild().buildSync({ ...BUILD, entryPoints: [resolve(name)], outfile: "built.js", sourcemap: "external" });
  const map = built.outputFiles.find((file) => file.path.endsWith(".map"));
  const found = new SourceMap(JSON.parse(map?.text ?? "")).findEntry(line - 1, column - 1);
  return "originalSource" in found ? `${found.originalSource}:${found.originalLine + 1}:${found.originalColumn + 1}` : null;
}

/** Writes a lie to the cluster's folder, where replicas read it. @param code the result of `builtModule` @throws a system error */
export function writeLie(paths: ClusterPaths, name: string, code: string): void {
  const file = paths.lie(name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, code);
}

/** @param code the result of `builtModule` @param name the path as the user typed it @throws RangeError if the module can't be loaded */
export function defaultExportOf(code: string, name: string): unknown {
  const module = { exports: {} as { readonly default?: unknown } };
  try {
    const run = new Script(`(function (module, exports, require) {${code}\n})`, { filename: name }).runInThisContext();
    run(module, module.exports, createRequire(resolve(name)));
  } catch (error) {
    throw new RangeError(`${name} cannot be loaded: ${String(error)}`, { cause: error });
  }
  return module.exports.default;
}
