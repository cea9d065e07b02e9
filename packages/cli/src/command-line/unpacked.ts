import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { bundled } from "./bundled.ts";

/** Reads one of the large files that the build compresses, to keep the installed package small. */
export function unpacked(name: string): Buffer {
  return gunzipSync(readFileSync(bundled(`${name}.gz`)));
}
