/** What a program may use. docs/course/protocol.md lists the same numbers. */
export const LIMITS = {
  startMs: 10_000,
  answerMs: 2_000,
  memoryBytes: 512 << 20,
  answerBytes: 4 << 20,
  notesBytes: 16 << 20,
} as const;

/** Why the watchdog ended a program. The empty string means that the watchdog did not end it. */
export const REASONS = ["", "time", "memory", "notes"] as const;

/**
 * The indexes in the memory that the main thread shares with the watchdog: the process that the main thread waits for (or 0), the deadline
 * for its answer, and the reason why the watchdog ended the process (an index into `REASONS`).
 */
export const PLACES = { process: 0, deadline: 1, reason: 2 } as const;
