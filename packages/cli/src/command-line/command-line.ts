import { userInfo } from "node:os";
import { printableLines } from "@bft/basics/format";
import { type Command, Config, Errors, run } from "@oclif/core";
import { guardCharacterSet, rowsFor } from "../terminal/rows.ts";
import { bundled } from "./bundled.ts";
import { explainError } from "./explain-error.ts";
import { writeError } from "./output.ts";
import { refusePastedSigns } from "./pasted.ts";

/** The words before `--`. Like oclif, bft looks for flags only there. */
function flagsIn(argv: readonly string[]): readonly string[] {
  return argv.includes("--") ? argv.slice(0, argv.indexOf("--")) : argv;
}

/** Accepts the usual ways to ask for the help and for the version. */
function normalised(typed: readonly string[]): string[] {
  const [first = "", ...others] = typed;
  if (/^(version|-v|-V)$/.test(first)) return ["--version"];
  const argv = first === "help" ? [...others, "--help"] : typed;
  const { length } = flagsIn(argv);
  return argv.map((word, index) => (word === "-h" && index < length ? "--help" : word));
}

function report(error: unknown, argv: readonly string[], commands: readonly string[]): number {
  // A command that calls `this.exit(n)` has already printed its message.
  if (error instanceof Errors.ExitError) return error.oclif.exit ?? 0;
  const { code, message, exitCode } = explainError(error, { argv, commands });
  const json = `${JSON.stringify({ error: { code, message } })}\n`;
  if (flagsIn(argv).includes("--json")) process.stdout.write(rowsFor(process.stdout, json));
  else writeError(message);
  if (process.env["DEBUG"] === "1" && error instanceof Error) process.stderr.write(`${printableLines(error.stack ?? "")}\n`);
  return exitCode;
}

/** Runs the command of `process.argv`, and ends the process. */
export async function runCommandLine(dispatch: (argv: string[], config: Config) => Promise<unknown> = run): Promise<void> {
  const argv = normalised(process.argv.slice(2));
  // The output can close early, for example because of `| head`. This is not an error.
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners("error");
    stream.on("error", () => {});
    guardCharacterSet(stream);
  }
  process.on("uncaughtException", (error) => process.exit(report(error, argv, [])));

  try {
    userInfo();
  } catch {
    // Containers often run as a user that is not in /etc/passwd, and oclif needs the user's shell and home.
    process.env["SHELL"] ||= "/bin/sh";
    process.env["HOME"] ||= "/";
  }
  const config = await Config.load(bundled("main.js"));
  try {
    refusePastedSigns(argv);
    await dispatch(argv, config);
  } catch (error) {
    process.exitCode = report(error, argv, config.commandIDs);
  }
  // Flush with an empty write. oclif's `flush` would wait forever if the output has closed early.
  await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write("", resolve))));
  // Do not wait for anything that is still open, such as a connection to an unresponsive replica.
  process.exit();
}

/** Like `runCommandLine`, for a program that contains the command, so that oclif need not load it. */
export function runBundledCommand(id: string, command: Command.Class): Promise<void> {
  return runCommandLine((argv, config) => {
    config.findCommand(id, { must: true }).load = async () => Object.assign(command, { id });
    return run(argv, config);
  });
}
