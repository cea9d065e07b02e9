import { accessSync, constants } from "node:fs";
import path from "node:path";
import { CliError, whyUnreadable, writingTo } from "@bft/basics/cli-error";
import { ensureFolder } from "@bft/basics/files";
import { refuseUnlessOwn } from "@bft/basics/own-files";
import type { Plan } from "@bft/sim";
import { ignoreIfOwn, OTHER_FOLDER, pathsIn, writeWhole } from "../folder/files.js";
import { readSaved, savedFilesIn } from "../folder/saved.js";
import { parseSaved } from "../simulated/transcripts.js";
import type { MutationReport } from "./report.js";
import type { BaselineFinding } from "./trial.js";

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

/** The saved findings are part of the test, so they can catch a mutant. @throws CliError if one is damaged */
export function savedRunsIn(folder: string, protocol: string, without: readonly string[]): readonly Plan[] {
  const { findings } = pathsIn(folder);
  return savedFilesIn(folder, "transcript").own.map((file) => {
    try {
      return parseSaved(readSaved(folder, file), protocol, without).transcript.plan;
    } catch (error) {
      throw new CliError("bad-transcript", `${path.join(findings, file)} cannot be replayed: ${whyUnreadable(error)}`, 2);
    }
  });
}

export function saveBaselineFinding(
  folder: string,
  { id, what, transcript }: BaselineFinding,
): MutationReport["baseline"]["findings"][number] {
  const file = path.join(resultsIn(folder), `${id}.txt`);
  writeWhole(file, transcript);
  return { id, what, file };
}
