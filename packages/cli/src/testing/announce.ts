import path from "node:path";
import { CliError, reasonOf, refuseIfUnrunnable, writingTo } from "@bft/basics/cli-error";
import { ensureFolder } from "@bft/basics/files";
import { EXIT_CODES } from "@bft/basics/pass/judge";
import { verdictJson } from "@bft/testing/report/json";
import type { TestVerdict } from "@bft/testing/report/verdict";
import { fileFlag } from "../command-line/flags.ts";
import { type Output, outputWidth, saveFile } from "../command-line/output.ts";
import { junitOf, junitOfError } from "./junit.ts";
import { verdictLines } from "./lines.ts";

export const junitFlag = fileFlag("also write the verdict to this file, as JUnit XML");

/** Prints the verdict in each wanted form, and returns the exit code. No error has the code of a finding. */
export async function announce(
  subject: string,
  junit: string | undefined,
  output: Output,
  judge: () => Promise<TestVerdict>,
): Promise<number> {
  const verdict = await judging(subject, junit, judge);
  output.answer(verdictJson(verdict), verdictLines(verdict, outputWidth(120)));
  saveJunit(junit, junitOf(verdict, process.uptime()));
  return EXIT_CODES[verdict.outcome];
}

export function saveJunit(junit: string | undefined, xml: string): void {
  if (junit === undefined) return;
  writingTo(junit, "--junit", () => ensureFolder(path.dirname(junit)));
  saveFile(junit, "--junit", xml);
}

/** Whatever keeps `judge` from its result gets into the JUnit file, and has exit code 2. */
export function judging<T>(subject: string, junit: string | undefined, judge: () => Promise<T>): Promise<T> {
  // A killed process must not leave an earlier verdict behind.
  saveJunit(junit, junitOfError(subject, "bft test has not finished"));
  return judge().catch((error: unknown) => {
    saveJunit(junit, junitOfError(subject, reasonOf(error)));
    refuseIfUnrunnable(error);
    if (error instanceof CliError) throw error;
    throw Object.assign(new CliError("not-tested", `could not test: ${reasonOf(error)}`, 2), { stack: (error as Error).stack });
  });
}
