import { createRequire } from "node:module";
import type { Bundle, Exposed, Inspector, Instrumented, NamedFunction, Probed } from "@bft/modules";
import { bundled } from "../base/bundled.ts";

interface Parser extends Inspector {
  instrumented(built: string): Instrumented;
  exposed(bundle: Bundle): Exposed;
  probed(built: string): Probed;
  namedFunctions(built: string): readonly NamedFunction[];
}

/** The parser is a file of its own in the bundle, because most commands don't need it. */
export function parser(): Parser {
  return createRequire(import.meta.url)(bundled("instrument.cjs"));
}
