import { clamp, type OperationResult } from "@bft/core";

/**
 * A key's deadline is the time when it expires.
 * Other clients can set deadlines too, so ask for the earliest one this often.
 */
const ASK_EVERY_MS = 100;
/** Timers run for at most about 25 days. */
export const TIMER_MAX_MS = 2 ** 31 - 1;
const NEVER = Number.POSITIVE_INFINITY;

interface Sweep {
  readonly now: number;
  readonly askedAt: number;
  /**
   * The earliest deadline that this gateway's requests have set since `askedAt`.
   * The sweep's result does not include those.
   */
  earliest: number;
}

/** What a gateway knows about the deadlines of keys. */
export interface Expiry {
  /** True if a key might have expired. The next request must then begin with the operation from `sweep`. */
  isDue(hasCalls: boolean): boolean;
  /** True if other clients might have set deadlines that we don't know. */
  isOld(): boolean;
  isAsking(): boolean;
  /** True if a sweep that was sent at or after `since` left no expired keys. `since` is from `performance.now()`. */
  wasClean(since: number): boolean;
  /** Call `learn` with the operation's result, or with undefined if there is no answer. */
  sweep(): { readonly operation: string; learn(result: OperationResult | undefined): void };
  expect(deadline: number): void;
  close(): void;
}

/**
 * Decides when the gateway must send a sweep: an operation that removes expired keys.
 * Only the kv service has such keys.
 * @param now returns milliseconds since 1970, or null while the time is unknown; no key expires then
 */
export function expiryOf(isKv: boolean, send: () => void, now: () => number | null): Expiry {
  /**
   * No key expires before this time, as far as we know. It starts at 0, because the cluster might have keys already.
   */
  let next = isKv ? 0 : NEVER;
  let unanswered: readonly Sweep[] = [];
  let askedAt = isKv ? Number.NEGATIVE_INFINITY : NEVER;
  let cleanAt = Number.NEGATIVE_INFINITY;
  let timer: NodeJS.Timeout | undefined;

  function startTimer(): void {
    clearTimeout(timer);
    if (next === NEVER || unanswered.length > 0) return;
    const leftMs = () => next - (now() ?? 0);
    const look = () => (leftMs() > 0 ? startTimer() : send());
    timer = setTimeout(look, clamp(leftMs(), 0, TIMER_MAX_MS)).unref();
  }

  return {
    isDue: (hasCalls: boolean) => (now() ?? -1) >= next && (hasCalls || unanswered.length === 0),
    isOld: () => now() !== null && performance.now() > askedAt + ASK_EVERY_MS,
    isAsking: () => unanswered.length > 0,
    wasClean: (since: number) => since <= cleanAt,
    sweep() {
      const sweep: Sweep = { now: now() ?? 0, askedAt: performance.now(), earliest: NEVER };
      askedAt = sweep.askedAt;
      unanswered = [...unanswered, sweep];
      next = Math.max(next, sweep.now + 1);
      return {
        operation: `sweep ${sweep.now}`,
        learn(result: OperationResult | undefined): void {
          const text = (result?.ok === true && result.value) || "";
          // If there is no answer, expired keys might still exist.
          const first = result === undefined ? sweep.now : Number(/\d+$/.exec(text)?.[0] ?? NEVER);
          if (first > sweep.now) cleanAt = sweep.askedAt;
          // The cluster answers in order. So forget this sweep and all earlier ones.
          unanswered = unanswered.slice(unanswered.indexOf(sweep) + 1);
          const last = unanswered.at(-1)?.now ?? Number.NEGATIVE_INFINITY;
          next = Math.max(Math.min(sweep.earliest, first), last + 1);
          startTimer();
        },
      };
    },
    expect(deadline: number): void {
      for (const sweep of unanswered) sweep.earliest = Math.min(sweep.earliest, deadline);
      if (deadline >= next) return;
      next = deadline;
      startTimer();
    },
    close: () => clearTimeout(timer),
  };
}
