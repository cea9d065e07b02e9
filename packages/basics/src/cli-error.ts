import { systemCode } from "@bft/basics/errors";

/** An error for the user. Its message is one sentence: what went wrong, why, and what to do next. */
export class CliError extends Error {
  override readonly name = "CliError";
  /** Appears in the JSON output. Programs rely on it, so it must not change. */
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

const FILE_REASONS: Readonly<Record<string, string>> = {
  ENOENT: "there is no such file",
  EISDIR: "it is a folder",
  EACCES: "permission denied",
  EPERM: "permission denied",
  EROFS: "the file system is read-only",
  ENOSPC: "the disk is full",
};

export function whyUnwritable(error: unknown): string {
  return systemCode(error) === "ENOENT" ? "its folder does not exist" : whyUnreadable(error);
}

export function whyUnreadable(error: unknown): string {
  return FILE_REASONS[systemCode(error) ?? ""] ?? reasonOf(error);
}

export function misuse(message: string): CliError {
  return new CliError("misuse", message, 2);
}

/** Turns the simulator's `UnrunnableError`, also that of another thread, into an error for the user. */
export function refuseIfUnrunnable(error: unknown): void {
  if (error instanceof CliError || systemCode(error) !== "limit-of-bft") return;
  throw new CliError("limit-of-bft", `the program ${reasonOf(error)}`, 2);
}

/** Turns a RangeError, which the simulator throws for invalid input, into a usage error. */
export function asMisuse<T>(act: () => T, about = "", code = "misuse"): T {
  try {
    return act();
  } catch (error) {
    throw error instanceof RangeError ? new CliError(code, about + error.message, 2) : error;
  }
}

export function writingTo<T>(where: string, flag: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    throw notWritten(where, flag, error);
  }
}

export function notWritten(where: string, flag: string, error: unknown): CliError {
  return new CliError("not-written", `${where} cannot be written: ${whyUnwritable(error)}; choose another place with ${flag}`);
}
