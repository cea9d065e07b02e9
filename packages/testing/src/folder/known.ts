import { existsSync } from "node:fs";
import { CliError, whyUnreadable } from "@bft/basics/cli-error";
import { possibleNeeds } from "@bft/counterexamples";
import { harmOf } from "@bft/observe";
import { pathsIn, readBounded } from "./files.js";
import { type FindingSignature, idOf } from "./ids.js";

const BYTES_MAX = 1 << 20;
const LINE = /^([a-z][a-z-]{0,40}-[\da-f]{8}\*?)(?:\.txt|\.yaml)?(?:[\s:,;#]+(.*))?$/is;

/** After the id of a stall, this also marks the stalls that differ only in the faults that they need. */
export const ANY_FAULTS = "*";

type Identified = FindingSignature & Readonly<{ id: string; formerIds: readonly string[] }>;

/** All marks that would make this finding known. */
export function marksOf(finding: Identified): readonly string[] {
  if (harmOf(finding.checker) !== "stall") return [finding.id, ...finding.formerIds];
  return [finding.id, ...possibleNeeds().map((needs) => idOf({ ...finding, needs }) + ANY_FAULTS)];
}

/** Null if the finding is new. */
export function whyKnown(finding: Identified, known: ReadonlyMap<string, string>): string | null {
  return marksOf(finding).flatMap((mark) => known.get(mark) ?? [])[0] ?? null;
}

/** The user's reason for each mark: an id, perhaps with `ANY_FAULTS`. @throws CliError */
export function knownIn(folder: string): ReadonlyMap<string, string> {
  const file = pathsIn(folder).known;
  const known = new Map<string, string>();
  for (const [index, text] of linesIn(file).entries()) {
    const line = text.trim();
    if (line === "" || line.startsWith("#")) continue;
    const refusal = (why: string) => new CliError("bad-known", `${file}, line ${index + 1}: ${why}`, 2);
    const [, word, reason = ""] = LINE.exec(line) ?? [];
    const id = word?.toLowerCase();
    if (id === undefined) throw refusal("a line must begin with the id of a finding, such as stall-0123abcd, or with #");
    if (id.endsWith(ANY_FAULTS) && !id.startsWith("stall-")) throw refusal(`only a stall can have a star; remove it from ${id}`);
    if (reason === "") throw refusal(`${id} has no reason; write it after the id`);
    if (known.has(id)) throw refusal(`${id} is there twice; remove one of its lines`);
    known.set(id, reason.replace(/\s+/g, " "));
  }
  return known;
}

function linesIn(file: string): readonly string[] {
  try {
    return existsSync(file) ? readBounded(file, BYTES_MAX).split(/\r\n?|\n/) : [];
  } catch (error) {
    throw new CliError("bad-known", `${file} cannot be read: ${whyUnreadable(error)}`, 2);
  }
}
