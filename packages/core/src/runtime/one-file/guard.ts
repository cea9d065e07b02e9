import { FAILED } from "../replication/explanations.ts";

const FAILURES_MAX = 10;
const KEPT_CHARACTERS = 100;

/** Keeps the end too, because it names the place in the user's file. */
function shortened(text: string): string {
  return text.length <= 2 * KEPT_CHARACTERS ? text : `${text.slice(0, KEPT_CHARACTERS)}…${text.slice(-KEPT_CHARACTERS)}`;
}

export class Guard {
  readonly #title: string;
  readonly #toleratesLies: boolean;
  readonly #failures = new Set<string>();

  constructor(title: string, toleratesLies: boolean) {
    this.#title = title;
    this.#toleratesLies = toleratesLies;
  }

  run<T>(code: () => T): T {
    try {
      return code();
    } catch (error) {
      throw new RangeError(`${this.#title} failed: ${String(error)}`, { cause: error });
    }
  }

  /** If the protocol tolerates lies, an error only drops the message, so that no liar can stop this replica. */
  handle<T>(code: () => T): T | string {
    if (!this.#toleratesLies) return this.run(code);
    try {
      return code();
    } catch (error) {
      const reason = `${FAILED}${shortened(String(error))}`;
      if (this.#failures.size < FAILURES_MAX) this.#failures.add(reason);
      return this.#failures.has(reason) ? reason : `${FAILED}other errors`;
    }
  }
}
