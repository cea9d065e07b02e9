import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isObject, jsonIn } from "@bft/core";

/** How Node.js is told to read a file. With null, it decides by the file's syntax. */
export type PackageType = "module" | "commonjs" | null;

/** The `type` in the nearest package.json. `folder` must be an absolute path. */
export function packageTypeIn(folder: string): PackageType {
  const file = join(folder, "package.json");
  if (!existsSync(file)) return dirname(folder) === folder ? null : packageTypeIn(dirname(folder));
  const fields = jsonIn(readFileSync(file, "utf8").trim());
  const type = isObject(fields) ? fields["type"] : null;
  return type === "module" || type === "commonjs" ? type : null;
}

/** The same for a file, whose ending can decide too. */
export function packageTypeOf(file: string): PackageType {
  if (/\.m[jt]s$/.test(file)) return "module";
  return /\.c[jt]s$/.test(file) ? "commonjs" : packageTypeIn(dirname(file));
}

/** In a CommonJS project, `bft new` writes mine.mts for mine.ts. Without such a file, gives the `advice`. */
export function noFileText(file: string, advice?: string): string {
  const other = file.replace(/\.([jt]s)$/, ".m$1");
  const next = other !== file && existsSync(other) ? `did you mean ${other}?` : advice;
  return `there is no file ${file}${next === undefined ? "" : `; ${next}`}`;
}
