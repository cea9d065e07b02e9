import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { distinct } from "@bft/core";
import { orNull } from "@bft/modules";
import { parseTranscript, type Transcript, withoutDetails, withoutUsualDeadline } from "@bft/sim";
import type { SimulatedFinding } from "../simulated/finding.js";
import { pathsIn, readBounded } from "./files.js";
import { idOf } from "./known.js";

const TRANSCRIPT_BYTES_MAX = 64 << 20;
/** Files of editors and operating systems, and those that bft is still writing. */
const LITTER = /^\.[_#]|^\.(?!.*\.txt$)|~$|\.new-[\da-f]+$/;
/** A comment in the transcript of a crash, from release 0.8.0 on. */
export const SYMPTOM_MARK = "# symptom: ";

/** @param file within the folder of findings */
export function readSaved(folder: string, file: string): string {
  return readBounded(path.join(pathsIn(folder).findings, file), TRANSCRIPT_BYTES_MAX);
}

/** A saved transcript as a run of this protocol, without these checkers. @throws Error if it is damaged */
export function parseSaved(
  text: string,
  protocol: string,
  leftOut: readonly string[],
): Readonly<{ transcript: Transcript; scriptLines: readonly number[] }> {
  // The protocol can have another path by now. And a program that only a transcript names must never run.
  const parsed = parseTranscript(text.replace(/^protocol:.*/m, () => `protocol: ${protocol}`));
  if (!parsed.ok) throw new Error(parsed.error);
  const { scriptLines } = parsed;
  const transcript = withoutUsualDeadline(parsed.transcript);
  const without = distinct([...(transcript.plan.without ?? []), ...leftOut]);
  return { transcript: { ...transcript, plan: { ...transcript.plan, protocol, without } }, scriptLines };
}

/** The files among the findings. A transcript's name ends in .txt, or has no ending. Scenarios are among the others. */
export function savedFilesIn(folder: string): Readonly<Record<"transcripts" | "others" | "scenarios", readonly string[]>> {
  const { findings } = pathsIn(folder);
  const files = existsSync(findings)
    ? filesBelow(findings)
        .map((file) => path.relative(findings, file))
        .sort()
    : [];
  const hasScript = (file: string) => /^script:/m.test(orNull(() => readSaved(folder, file)) ?? "");
  const isTranscript = (file: string) => /\.txt$/i.test(file) || (path.extname(file) === "" && hasScript(file));
  const scenarios = files.filter((file) => /\.ya?ml$/i.test(file));
  return { transcripts: files.filter(isTranscript), scenarios, others: files.filter((file) => !isTranscript(file)) };
}

function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) return filesBelow(file);
    return LITTER.test(entry.name) ? [] : file;
  });
}

/** The first of `id.txt`, `id-2.txt` and so on that suits. */
export function fileNameFor(id: string, suits: (name: string) => boolean, ending = ".txt"): string {
  for (let number = 1; ; number++) {
    const name = number === 1 ? `${id}${ending}` : `${id}-${number}${ending}`;
    if (suits(name)) return name;
  }
}

/**
 * The ids that release 0.7.0 can have given the crash in a saved transcript. They lack the function, so they must not
 * apply to a crash that was saved later.
 */
export function formerIdsOf(
  { violation, needs, formerSymptoms }: SimulatedFinding,
  file: string,
  transcript: string,
): readonly string[] {
  if (formerSymptoms === undefined || transcript.includes(SYMPTOM_MARK)) return [];
  const [purpose = ""] = /^purpose:.*/m.exec(transcript) ?? [];
  if (crashesElsewhere(purpose, violation.what)) return [];
  const computed = formerSymptoms.map((symptom) => idOf({ checker: violation.checker, symptom, needs }));
  // Such an id could also depend on the machine. The file has it as its name, and still describes the same error.
  const errors = formerSymptoms.map((symptom) => symptom.replace(/( \S+,| \(\S+)? \S+:N(:N\))?$/, ""));
  const isSameError = errors.some((error) => withoutDetails(purpose).includes(error));
  const named = isSameError ? /^crash-[\da-f]{8}/.exec(path.basename(file)) : null;
  return distinct([...computed, ...(named ?? [])]);
}

/** A new bug can end an old run with the same error. An edit changes the line or the column of a crash, rarely both. */
function crashesElsewhere(before: string, now: string): boolean {
  const differs = (pattern: RegExp) => {
    const [a, b] = [before, now].map((text) => [...text.matchAll(pattern)].at(-1)?.[1]);
    return a !== undefined && b !== undefined && a !== b;
  };
  const isOtherPythonFunction = differs(/, line \d+, in (\w+)/g);
  return isOtherPythonFunction || (differs(/\.[cm]?[jt]s:(\d+):\d+\)/g) && differs(/\.[cm]?[jt]s:\d+:(\d+)\)/g));
}
