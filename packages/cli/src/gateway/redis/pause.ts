/** Timers run for at most about 25 days. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** CLIENT PAUSE: while it lasts, the commands of all programs wait, or only those that write. */
export class Pause {
  #timer: NodeJS.Timeout | null = null;
  #onlyWrites = false;
  readonly #resumes: (() => void)[] = [];
  /** How many programs wait. */
  waiting = 0;

  /** The pause begins after the current command, because that command can be a transaction with writes. */
  start(milliseconds: number, onlyWrites: boolean): void {
    queueMicrotask(() => {
      this.stop();
      this.#onlyWrites = onlyWrites;
      this.#timer = setTimeout(() => this.stop(), Math.min(milliseconds, TIMER_MAX_MS)).unref();
    });
  }

  stop(): void {
    clearTimeout(this.#timer ?? undefined);
    this.#timer = null;
    for (const resume of this.#resumes.splice(0)) resume();
  }

  async wait(writes: () => boolean): Promise<void> {
    while (this.#timer !== null && (!this.#onlyWrites || writes())) {
      this.waiting += 1;
      await new Promise<void>((resume) => this.#resumes.push(resume));
      this.waiting -= 1;
    }
  }
}
