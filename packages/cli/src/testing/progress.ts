import { ProgressLine } from "../sim/lines.js";

const TICK_MS = 250;

/** A line of progress that stays up to date by itself. A file or a pipe gets it now and then. */
export class ProgressTicker implements Disposable {
  readonly #line = new ProgressLine(true);
  #timer: NodeJS.Timeout | undefined;

  /** Draws the line at once, too, because no timer fires during a long run of the simulator. */
  show(text: () => string): void {
    clearInterval(this.#timer);
    this.#timer = setInterval(() => this.#line.update(text), TICK_MS);
    this.#line.update(text);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#line.clear();
  }
}
