import { ProgressLine } from "../sim/lines.ts";

const TICK_MS = 250;

/** A line of progress that stays up to date by itself. A file or a pipe gets it now and then. */
export class ProgressTicker implements Disposable {
  readonly #line = new ProgressLine(true);
  readonly #timer = setInterval(() => this.draw(), TICK_MS);
  #text: (() => string) | null = null;

  show(text: () => string): void {
    this.#text = text;
    this.draw();
  }

  /** No timer fires during a long run of the simulator, so that run must call this. */
  draw(): void {
    if (this.#text !== null) this.#line.update(this.#text);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#line.clear();
  }
}
