import { fileURLToPath } from "node:url";
import type { Programs } from "@bft/cluster/running/interface";

/** This code runs from `bundle/chunks`, or in tests from `src/command-line`. */
export function bundled(name: string): string {
  return fileURLToPath(new URL(`../../bundle/${name}`, import.meta.url));
}

/** The folder of the manual, in a clone and in the installed package. */
export const MANUAL = bundled("../../../docs");

export const PROGRAMS: Programs = { replica: [bundled("replica-main.cjs")], supervisor: [bundled("supervisor-main.js")] };
