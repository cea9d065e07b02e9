import { setRealTimer } from "@bft/net";
import { traceNow } from "../disk/host-clock.ts";

/** A timer that fires this late shows that the process was suspended, or that the host has slept. */
const LATE_MS = 100;
/** After that, the client needs at most this long to read its sockets, or to connect again and resend. */
const CATCH_UP_MS_MAX = 2_000;

/** Is asked when the time is up, and says how much longer to wait. It is asked again then, unless it says 0. */
export type Extension = (waitedMs: number) => Promise<number>;

/** The conditions for which the calls of a client wait. */
export class Conditions {
  readonly #checks = new Set<() => void>();
  #isQueued = false;

  /** Checks all conditions after the driver has carried out the effects of the current input. */
  checkSoon(): void {
    if (this.#isQueued || this.#checks.size === 0) return;
    this.#isQueued = true;
    // Tests can fake `queueMicrotask`.
    void Promise.resolve().then(this.#checkAll);
  }

  readonly #checkAll = (): void => {
    this.#isQueued = false;
    for (const check of this.#checks) check();
  };

  /** Waits until the condition holds, or the time is up. Resolves with the time that was allowed in the end. */
  until(holds: () => boolean, ms: number, extension?: Extension): Promise<number> {
    return new Promise((resolve) => {
      if (holds()) return resolve(ms);
      const beganMs = traceNow();
      let allowedMs = ms;
      const end = () => {
        cancelTimer();
        this.#checks.delete(check);
        resolve(allowedMs);
      };
      const check = () => {
        if (holds()) end();
      };
      const extend = async () => {
        const moreMs = (await extension?.(traceNow() - beganMs).catch(() => 0)) ?? 0;
        if (moreMs <= 0 || !this.#checks.has(check)) return end();
        allowedMs = traceNow() - beganMs + moreMs;
        cancelTimer = setRealTimer(onTimer, moreMs);
      };
      const onTimeUp = extension === undefined ? end : () => void extend();
      // Timers run before sockets are read. After a suspension, the answer has probably arrived long ago.
      const onTimer = () => {
        const lateMs = traceNow() - beganMs - allowedMs;
        if (lateMs < LATE_MS) return onTimeUp();
        cancelTimer = setRealTimer(onTimeUp, Math.min(lateMs, CATCH_UP_MS_MAX));
      };
      let cancelTimer = setRealTimer(onTimer, ms);
      this.#checks.add(check);
    });
  }
}
