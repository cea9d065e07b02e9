import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { isLitter } from "@bft/basics/files";
import { without } from "@bft/core";
import { pathsIn, readBounded } from "./files.ts";

/** The simulator replays transcripts, real clusters play scenarios, and the simulation of CometBFT plays chains. */
export const ENDINGS = { transcript: ".txt", scenario: ".yaml", chain: ".json" } as const;

/** The kind of file in which a subject saves its findings. */
export type SavedFormat = keyof typeof ENDINGS;

export const FILE_BYTES_MAX = 64 << 20;
/** Files of editors and operating systems, and those that bft is still writing. */
const LITTER = /^\.[_#]|^\.(?!.*\.txt$)|~$|\.new-[\da-f]+$/;
/** A comment in the file of a crash, from release 0.8.0 on. */
export const SYMPTOM_MARK = "# symptom: ";

/** A comment in a scenario, which says how often the finding showed when it was repeated. */
export const LUCK_MARK = "# shown in ";

/** @param file within the folder of findings */
export function readSaved(folder: string, file: string): string {
  return readBounded(path.join(pathsIn(folder).findings, file), FILE_BYTES_MAX);
}

/** The names below `findings`, in order: those of these formats, and all others. */
export function savedFilesIn(
  folder: string,
  ...formats: readonly (SavedFormat | undefined)[]
): Readonly<Record<"own" | "others", readonly string[]>> {
  const { findings } = pathsIn(folder);
  const paths = existsSync(findings) ? filesBelow(findings) : [];
  const files = paths.map((file) => path.relative(findings, file)).sort();
  const own = files.filter((file) => formats.some((format) => formatOf(folder, file) === format));
  return { own, others: without(files, ...own) };
}

/** Null for a file that `bft` can't replay. A transcript can also have a name without an ending. */
export function formatOf(folder: string, file: string): SavedFormat | null {
  if (/\.ya?ml$/i.test(file)) return "scenario";
  if (/\.json$/i.test(file)) return "chain";
  if (/\.txt$/i.test(file)) return "transcript";
  if (path.extname(file) !== "") return null;
  const text = orNull(() => readSaved(folder, file)) ?? "";
  return /^script:/m.test(text) ? "transcript" : null;
}

function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    if (isLitter(entry.name)) return [];
    if (entry.isDirectory()) return filesBelow(file);
    return LITTER.test(entry.name) ? [] : file;
  });
}

/** The first of `id.txt`, `id-2.txt` and so on that suits. */
export function fileNameFor(id: string, format: SavedFormat, suits: (name: string) => boolean): string {
  const ending = ENDINGS[format];
  for (let number = 1; ; number++) {
    const name = number === 1 ? `${id}${ending}` : `${id}-${number}${ending}`;
    if (suits(name)) return name;
  }
}
