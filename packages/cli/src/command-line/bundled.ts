import { fileURLToPath } from "node:url";

/** This code runs from `bundle/chunks`, or in tests from `dist/command-line`. */
export function bundled(name: string): string {
  return fileURLToPath(new URL(`../../bundle/${name}`, import.meta.url));
}

/** The folder of the manual, in a clone and in the installed package. */
export const MANUAL = bundled("../../../docs");

/** The arguments that make `node` start a replica process. */
export const REPLICA_COMMAND = [bundled("replica-main.cjs")];
export const SUPERVISOR_COMMAND = [bundled("supervisor-main.js")];
