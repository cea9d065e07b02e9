import { existsSync } from "node:fs";
import path from "node:path";
import { CliError, whyUnreadable } from "@bft/basics/cli-error";
import { possibleNeeds } from "@bft/counterexamples";
import { harmOf } from "@bft/observe";
import { uncheckedIn } from "@bft/sim";
import { pathsIn, readBounded } from "./files.ts";
import { type FindingSignature, idOf } from "./ids.ts";

const BYTES_MAX = 1 << 20;
const LINE = /^([a-z][a-z-]{0,40}-[\da-f]{8}(?:-\d{1,6})?\*?)(?:\.txt|\.yaml|\.json)?(?:[\s:,;#]+(.*))?$/is;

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

/** How a saved transcript has ended this time. */
type Replayed = Readonly<{ file: string; outcome: string; reason: string | null }>;

/** The id and the number in a mark or in the name of a file. Of the files with one id, the first has no number. */
function partsOf(name: string): Readonly<{ id: string; number: number }> {
  const [, id = "", number = 1] = /^(.*?-[\da-f]{8})(?:-(\d+)(?=\*?$|\.))?/.exec(name.toLowerCase()) ?? [];
  return { id, number: Number(number) };
}

/** A mark without its number, as `marksOf` has it. */
export function plainMark(mark: string): string {
  return partsOf(mark).id + (mark.endsWith(ANY_FAULTS) ? ANY_FAULTS : "");
}

/**
 * Two bugs can have the same id, so a mark stands for the bug in the transcript that has its name. The mark has lapsed
 * if that transcript no longer fails, or if only later ones with this id are left. A later one, such as `<id>-2.txt`,
 * can show another bug, and so needs a mark with its own name.
 * A finding that depends on luck must show too, even if its replays were too few to call it fixed.
 */
export function lapsedMarks(known: ReadonlyMap<string, string>, replays: readonly Replayed[]): readonly string[] {
  const files = replays.map((replay) => ({ ...replay, ...partsOf(path.basename(replay.file)) }));
  const showsNoBug = ({ outcome, reason }: Replayed) =>
    outcome === "passed" || outcome === "not-shown" || (outcome === "stale" && uncheckedIn(reason) === null);
  return [...known.keys()].filter((mark) => {
    const { id, number } = partsOf(mark);
    const related = files.filter((file) => file.id === id);
    const own = related.filter((file) => file.number === number);
    return own.length > 0 ? own.every(showsNoBug) : related.some((file) => file.number > number);
  });
}

/** The reasons that `whyKnown` can give. */
export function marksInForce(known: ReadonlyMap<string, string>, lapsed: readonly string[]): ReadonlyMap<string, string> {
  return new Map([...known].flatMap(([mark, reason]) => (lapsed.includes(mark) ? [] : [[plainMark(mark), reason]])));
}

/** The user's reason for each mark: an id, perhaps with a file's number and `ANY_FAULTS`. @throws CliError */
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
