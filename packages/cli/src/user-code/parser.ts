import { createRequire } from "node:module";
import type { Inspector, Instrumented, Probed } from "@bft/replica";
import { bundled } from "../command-line/bundled.js";

/** The parser is a file of its own in the bundle, because most commands don't need it. */
export function parser(): Inspector & { instrumented(built: string): Instrumented; probed(built: string): Probed } {
  return createRequire(import.meta.url)(bundled("instrument.cjs"));
}
