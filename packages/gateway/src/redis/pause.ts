import { TIMER_MAX_MS } from "../expiry.ts";

export class Pause {
  #timer: NodeJS.Timeout | null = null;
  #onlyWrites = false;
  readonly #resumes: (() => void)[] = [];
  waiting = 0;

  /**
   * The pause begins after the current command. Otherwise, a transaction with CLIENT PAUSE would block its own writes.
   */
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
