import type { NodePart } from "@bft/basics/faults";

/** The words that come before "replica 2" if a command has `--only`. */
export function partText(only: NodePart | undefined): string {
  if (only === undefined) return "";
  return only === "engine" ? "the engine of " : "the application of ";
}
