// @ts-check
import { say } from "./say.mjs";

/** A terminal shows one line that changes. A log gets a new line each time. */
const INTERVAL_MS = process.stderr.isTTY ? 250 : 20_000;

/** Shows how far the tests are, and each failure at once. */
export class Progress {
  #done = 0;
  #failed = 0;
  #file = "";
  #beganMs = performance.now();
  /** @type {NodeJS.Timeout | undefined} */
  #timer;

  begin() {
    this.#timer = setInterval(() => this.#show(), INTERVAL_MS).unref();
  }

  /** @param {import("./mocha.mjs").Result} result */
  add(result) {
    this.#done += 1;
    this.#file = result.file;
    if (result.kind === "passed") return;
    this.#failed += 1;
    this.#erase();
    say(`FAILED ${result.file}: ${result.text}`);
  }

  end() {
    clearInterval(this.#timer);
    this.#erase();
  }

  #show() {
    const seconds = Math.round((performance.now() - this.#beganMs) / 1_000);
    const failures = this.#failed === 0 ? "" : ` (failures: ${this.#failed})`;
    const line = `${seconds} s: ${this.#done} tests done${failures}  ${this.#file}`.trimEnd();
    if (!process.stderr.isTTY) return say(line);
    this.#erase();
    process.stderr.write(line.slice(0, (process.stderr.columns || 80) - 1));
  }

  #erase() {
    if (process.stderr.isTTY) process.stderr.write("\r\u001b[K");
  }
}
