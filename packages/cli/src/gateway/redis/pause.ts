/** Timers run for at most about 25 days. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** CLIENT PAUSE: while it lasts, the commands of all programs wait, or only those that write. */
export class Pause {
  #isOn = false;
  #onlyWrites = false;
  #end = () => {};
  #ended: Promise<void> = Promise.resolve();
  /** How many programs wait. */
  waiting = 0;

  /** The pause begins after the current command, because that command can be a transaction with writes. */
  start(milliseconds: number, onlyWrites: boolean): void {
    queueMicrotask(() => this.#start(milliseconds, onlyWrites));
  }

  #start(milliseconds: number, onlyWrites: boolean): void {
    this.stop();
    this.#isOn = true;
    this.#onlyWrites = onlyWrites;
    this.#ended = new Promise((resolve) => {
      const timer = setTimeout(() => this.stop(), Math.min(milliseconds, TIMER_MAX_MS)).unref();
      this.#end = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  stop(): void {
    this.#isOn = false;
    this.#end();
  }

  async wait(writes: () => boolean): Promise<void> {
    while (this.#isOn && (!this.#onlyWrites || writes())) {
      this.waiting += 1;
      await this.#ended;
      this.waiting -= 1;
    }
  }
}
