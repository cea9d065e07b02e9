/** A running copy of a user's program. It reads one line, and answers with one line. */
export interface Program {
  /** @throws ProgramError that says what the program did instead of answering */
  ask(line: string): string;
  /** Returns what the program has written for people since the last call. */
  notes?(): string;
  end(): void;
}

/** The program did something that it must not do. The message continues a sentence such as `replica 2 …`. */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
}

const SHOWN_LENGTH = 100;

export function shown(text: string): string {
  const start = text.trim();
  return start.length > SHOWN_LENGTH ? `${start.slice(0, SHOWN_LENGTH)}…` : start || "an empty line";
}
