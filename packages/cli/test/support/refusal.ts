import type { Command } from "@oclif/core";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { type ErrorReport, explainError } from "../../src/command-line/explain-error.ts";

/** Runs a command that must fail, and returns the error that `bft` would report. This is much faster than starting `bft`. */
export async function refusal(command: typeof Command, ...argv: readonly string[]): Promise<ErrorReport> {
  const run = command.run as (argv: readonly string[], root: string) => Promise<unknown>;
  const error = await run.call(command, argv, inProject("packages", "cli")).catch((reason: unknown) => reason);
  expect(error, `${argv.join(" ")} failed`).to.be.instanceOf(Error);
  const report = explainError(error, { argv, commands: [] });
  expect(report.message, "it is one sentence").to.not.include("\n");
  return report;
}
