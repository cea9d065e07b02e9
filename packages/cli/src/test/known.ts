import { existsSync } from "node:fs";
import { CliError, whyUnreadable } from "../command-line/errors.js";
import { pathsIn, readBounded } from "./folder.js";

const BYTES_MAX = 1 << 20;
const LINE = /^([a-z][a-z-]{0,40}-[\da-f]{8})(?:\.txt)?(?:[\s:,;#]+(.*))?$/is;

/** The reason for each finding that the user has marked as known, by its id. @throws CliError */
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
