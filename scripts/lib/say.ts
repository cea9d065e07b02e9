import { root } from "./paths.ts";

/** An error that the user can fix. Its message is shown without a stack trace. */
export class UserError extends Error {}

/** Prints a progress line to standard error. Standard output is reserved for the program that the script runs. */
export function say(line: string) {
  process.stderr.write(`${line}\n`);
}

/** The code of a system's error, such as ENOENT, or "". */
export function codeOf(error: unknown): string {
  return Object(error).code ?? "";
}

function textOf(error: unknown) {
  if (error instanceof UserError) return `error: ${error.message}`;
  if (["EACCES", "EPERM", "EROFS"].includes(codeOf(error)))
    return `error: bft must be built, but you cannot write to ${root}; let its owner run npm run build there, or use a copy of your own`;
  return String(error instanceof Error ? error.stack : error);
}

/** Runs a script's main function, whose result becomes the exit code. */
export async function runMain(main: () => Promise<number>) {
  try {
    process.exitCode = await main();
  } catch (error) {
    say(textOf(error));
    process.exitCode = 1;
  }
}
