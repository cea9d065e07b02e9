import { readFileSync } from "node:fs";
import { invariant } from "@bft/core";
import { type Plan, parseTranscript, withoutUsualDeadline } from "@bft/sim";
import { bundled } from "../command-line/bundled.ts";

/** A line of a file, with its number from 1. */
export type SourceLine = Readonly<{ number: number; text: string }>;

/** The typed file of a flaw. Its last line chooses between the protocol as published and its repair. */
export function sourceOf(name: string, isRepaired: boolean): string {
  const source = readFileSync(bundled(`protocols/${name}.ts`), "utf8");
  return isRepaired ? source.replace("export default protocol(false);", "export default protocol(true);") : source;
}

/** The transcript of the smallest run that we have of a flaw, for the protocol in this file. */
export function keptRunOf(name: string, file: string): string {
  return readFileSync(bundled(`protocols/${name}.txt`), "utf8").replace(/^protocol: .*$/m, () => `protocol: ${file}`);
}

/** The plan of a transcript that `bft` has written itself. */
export function planIn(text: string): Plan {
  const parsed = parseTranscript(text);
  invariant(parsed.ok, "a lesson has a valid transcript");
  return withoutUsualDeadline(parsed.transcript).plan;
}

const indentOf = (text: string) => text.search(/\S/);

/**
 * The places where the flaw and its repair differ, without their indentation.
 * Each begins with a comment `Flaw:` or `Repair:`, and ends before an empty line or at the end of its block.
 */
export function repairIn(source: string): readonly (readonly SourceLine[])[] {
  const places: SourceLine[][] = [];
  let indent: number | null = null;
  for (const [index, text] of source.split("\n").entries()) {
    if (indent !== null && indentOf(text) < indent) indent = null;
    if (indent === null && /^ *\/\/ (?:Flaw|Repair): /.test(text)) {
      indent = indentOf(text);
      places.push([]);
    }
    if (indent !== null) places.at(-1)?.push({ number: index + 1, text: text.slice(indent) });
  }
  return places;
}
