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

/**
 * Indexes of the values that the main thread shares with the watchdog.
 * `process` is the id of the program that must answer now, or 0. `reason` is an index into `REASONS`.
 */
export const PLACES = { process: 0, deadline: 1, reason: 2 } as const;
