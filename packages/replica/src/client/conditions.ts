import { setRealTimer } from "@bft/net";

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

  until(holds: () => boolean, ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (holds()) return resolve();
      const end = () => {
        cancelTimer();
        this.#checks.delete(check);
        resolve();
      };
      const check = () => {
        if (holds()) end();
      };
      const cancelTimer = setRealTimer(end, ms);
      this.#checks.add(check);
    });
  }
}
