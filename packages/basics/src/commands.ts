/**
 * The commands that bft suggests. People copy them, so each is built from its parts, and each value is quoted for the
 * place where it is typed. A finished line can contain a user's text, and is never rewritten.
 */

/** The dashboard's prompt takes one operation, exactly as it is typed. */
export type Place = "shell" | "prompt";

type Value = string | number | null | undefined;

export function shellWord(word: string): string {
  return /^[\w.,:=/+@%-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** The manual puts operations in double quotes, so do the same unless a shell would expand something there. */
export function shellOperation(operation: string): string {
  return /["$`\\!]/.test(operation) ? shellWord(operation) : `"${operation}"`;
}

// A browser has no `process`.
const { BFT_PROGRAM: launcher, npm_lifecycle_event: npm } = globalThis.process?.env ?? {};
const INSTALLED = npm === "npx" ? "npx bft" : "bft";
/** How the user runs bft in a shell, such as `./bft` in a clone, or `npx bft`. */
export const PROGRAM = launcher ? shellWord(launcher) : INSTALLED;

export class SuggestedCommand {
  readonly #texts: readonly string[];
  readonly #values: readonly Value[];
  readonly #operations: readonly string[];

  /** `texts` are bft's own words, and one of `values` stands between each two. */
  constructor(texts: readonly string[], values: readonly Value[], operations: readonly string[] = []) {
    this.#texts = texts;
    this.#values = values;
    this.#operations = operations;
  }

  /** Appends flags of bft's own, or flags whose values are quoted, such as the result of `dirFlag`. */
  withFlags(flags: string): SuggestedCommand {
    return new SuggestedCommand([...this.#texts.slice(0, -1), `${this.#texts.at(-1)}${flags}`], this.#values, this.#operations);
  }

  submitting(operations: readonly string[]): SuggestedCommand {
    return new SuggestedCommand(this.#texts, this.#values, operations);
  }

  /** A command that the prompt can't take is given for a shell. */
  typed(place: Place = "shell"): string {
    const [operation, ...others] = this.#operations;
    if (place === "prompt" && operation !== undefined && others.length === 0) return operation;
    const words = String.raw({ raw: this.#texts }, ...this.#values.map((value) => shellWord(String(value))));
    return [PROGRAM, words, ...this.#operations.map(shellOperation)].join(" ");
  }

  toString(): string {
    return this.typed();
  }
}

/** Use it as a tag, with the words that follow the program's name. Each value becomes one word, or a part of one. */
export function bft(texts: TemplateStringsArray, ...values: readonly Value[]): SuggestedCommand {
  return new SuggestedCommand(texts, values);
}
