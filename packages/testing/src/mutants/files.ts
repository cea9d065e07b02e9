import { accessSync, constants } from "node:fs";
import path from "node:path";
import { CliError, whyUnreadable, writingTo } from "@bft/basics/cli-error";
import { ensureFolder } from "@bft/basics/files";
import { refuseUnlessOwn } from "@bft/basics/own-files";
import type { Plan } from "@bft/sim";
import { ignoreIfOwn, OTHER_FOLDER, pathsIn, writeWhole } from "../folder/files.ts";
import { knownIn, lapsedMarks, marksInForce } from "../folder/known.ts";
import { readSaved, savedFilesIn } from "../folder/saved.ts";
import { outcomeOf, reasonOfReplay, replayed } from "../simulated/replay.ts";
import { parseSaved } from "../simulated/transcripts.ts";
import type { MutationReport } from "./report.ts";
import type { BaselineFinding } from "./trial.ts";

/** `--mutants` writes only to this part of a protocol's folder. */
export function resultsIn(folder: string): string {
  return path.join(folder, "mutants");
}

const REPORT_NAMES = ["mutation", "selection"];

/** A folder that can't be written shows before the search. */
export function prepareResults(folder: string): void {
  for (const name of REPORT_NAMES) {
    const file = path.join(resultsIn(folder), name);
    refuseUnlessOwn(`${file}.json`, /^\{"schemaVersion":.{1,80}"framework":\{"name":"bft"/, OTHER_FOLDER);
    refuseUnlessOwn(`${file}.html`, /<title>bft test --mutants</, OTHER_FOLDER);
  }
  writingTo(folder, "--folder", () => {
    ensureFolder(resultsIn(folder));
    accessSync(resultsIn(folder), constants.W_OK);
  });
  ignoreIfOwn(resultsIn(folder), /^(?:shards|(?:mutation|selection)\.\w+|.*-[\da-f]{8}\.txt)$/);
}

/**
 * The saved findings are part of the test, so they can catch a mutant. `known` has the marks that are in force.
 * @throws CliError if a file is damaged
 */
export function savedFindingsIn(
  folder: string,
  protocol: string,
  without: readonly string[],
): Readonly<{ saved: readonly Plan[]; known: ReadonlySet<string> }> {
  const marks = knownIn(folder);
  const files = savedFilesIn(folder, "transcript").own.map((file) => {
    try {
      const { transcript, scriptLines } = parseSaved(readSaved(folder, file), protocol, without);
      const replay = marks.size === 0 ? null : replayed("its run", transcript, scriptLines);
      return {
        plan: transcript.plan,
        replays: replay === null ? [] : [{ file, outcome: outcomeOf(replay), reason: reasonOfReplay(replay) }],
      };
    } catch (error) {
      const name = path.join(pathsIn(folder).findings, file);
      throw new CliError("bad-transcript", `${name} cannot be replayed: ${whyUnreadable(error)}`, 2);
    }
  });
  const lapsed = lapsedMarks(
    marks,
    files.flatMap(({ replays }) => replays),
  );
  return { saved: files.map(({ plan }) => plan), known: new Set(marksInForce(marks, lapsed).keys()) };
}

export function saveBaselineFinding(
  folder: string,
  { id, what, transcript }: BaselineFinding,
): MutationReport["baseline"]["findings"][number] {
  const file = path.join(resultsIn(folder), `${id}.txt`);
  writeWhole(file, transcript);
  return { id, what, file };
}
