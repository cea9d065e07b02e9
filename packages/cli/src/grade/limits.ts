/** What a program may use. docs/course/protocol.md lists the same numbers. */
export const LIMITS = {
  startMs: 10_000,
  answerMs: 2_000,
  memoryBytes: 512 << 20,
  answerBytes: 4 << 20,
  notesBytes: 16 << 20,
} as const;

/** Why the watchdog ended a program, or "" if it did not. */
export const REASONS = ["", "time", "memory", "notes"] as const;

/** Indexes in the memory that the main thread shares with the watchdog. `process` is 0 while no answer is due. `reason` indexes `REASONS`. */
export const PLACES = { process: 0, deadline: 1, reason: 2 } as const;
