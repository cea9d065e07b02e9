import { type OtherWords, ownWord } from "./other-words.js";

/** An error for the user. The message is one sentence that says what went wrong. If possible, it also says why, and what to do next. */
export class CliError extends Error {
  override readonly name = "CliError";
  /** The name of this kind of error in the JSON output. Programs can rely on it, because these names do not change. */
  readonly code: string;
  readonly exitCode: 1 | 2;

  constructor(code: string, message: string, exitCode: 1 | 2 = 1) {
    super(message);
    this.code = code;
    this.exitCode = exitCode;
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

const FILE_REASONS: Readonly<Record<string, string>> = { ENOENT: "there is no such file", EISDIR: "it is a folder" };

/** Returns why a file cannot be read. The caller's message names the file. */
export function whyUnreadable(error: unknown): string {
  return FILE_REASONS[(error as NodeJS.ErrnoException).code ?? ""] ?? reasonOf(error);
}

export function misuse(message: string): CliError {
  return new CliError("misuse", message, 2);
}

/** Turns a RangeError from `act` into a usage error. The simulator throws RangeErrors for invalid input. @param about begins the message */
export function asMisuse<T>(act: () => T, about = "", code = "misuse"): T {
  try {
    return act();
  } catch (error) {
    throw error instanceof RangeError ? new CliError(code, about + error.message, 2) : error;
  }
}

/** Returns text such as `; did you mean --seed`, or an empty string if no known word is similar. */
export function didYouMean(word: string, known: readonly string[], prefix = "", others: OtherWords = {}): string {
  const similar = ownWord(word, known, others);
  return similar === null ? "" : `; did you mean ${prefix}${similar}`;
}
