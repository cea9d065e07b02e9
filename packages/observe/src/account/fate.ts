import type { SkippedRequest } from "@bft/core";

/**
 * What has become of a request. Committed is not executed: the replicas skip a committed request if they have executed
 * it before, or if its client has moved on. Screens word this value, and `bft explain --json` prints it.
 */
export type RequestFate = Readonly<
  | { kind: "waiting" }
  | { kind: "executed"; seq: number }
  /** It was committed again, after it had been executed at `seq`. */
  | { kind: "repeat"; seq: number }
  /** No replica will ever execute it from now on. */
  | { kind: "skipped"; because: "other-session" | "too-old" }
>;

/** A request of a committed batch that had no effect at that sequence number. */
export interface Skip extends Pick<SkippedRequest, "client" | "timestamp" | "operation" | "count"> {
  readonly fate: RequestFate;
  /** True if its client is known to have submitted the same operations again, as another request. */
  readonly isResent?: boolean;
}

/** @param executedAt where the request was executed before. Traces know that for longer than the replicas do. */
export function skipOf({ because, executedAt: remembered, ...request }: SkippedRequest, executedAt = remembered): Skip {
  if (because === "postponed") return { ...request, fate: { kind: "waiting" } };
  if (executedAt !== undefined) return { ...request, fate: { kind: "repeat", seq: executedAt } };
  return { ...request, fate: { kind: "skipped", because: because === "too-old" ? because : "other-session" } };
}

const SKIPPED_BECAUSE = {
  "other-session": "its sender did not know of another request of the same client",
  "too-old": "its client had stopped waiting for it",
} as const;

/** `how` follows the word "skipped", and `why` can follow a colon. */
export function skipWords(fate: RequestFate, seqWord: string): Readonly<{ how: string; why: string | null }> {
  switch (fate.kind) {
    case "waiting":
      return { how: "for now", why: `a later ${seqWord} can still have it` };
    case "executed":
    case "repeat":
      return { how: `as a repeat of ${seqWord} ${fate.seq}`, why: null };
    case "skipped":
      return { how: "for good", why: SKIPPED_BECAUSE[fate.because] };
  }
}

/** Such as `for good: its client had stopped waiting for it`. */
export function skipText(fate: RequestFate, seqWord: string): string {
  const { how, why } = skipWords(fate, seqWord);
  return why === null ? how : `${how}: ${why}`;
}
