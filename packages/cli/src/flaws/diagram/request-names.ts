import { capital, EMPTY_DIGEST, getOrCreate } from "@bft/core";

const LETTERS = [..."ABCDEFGH"];

/** Names the batches of a lesson: `set seat Alice` is Alice, `set x b` is B, and any other gets a free letter. */
export class RequestNames {
  readonly #names = new Map<string, string>();

  /** @param batches the operations of each batch, by its digest */
  learn(batches: ReadonlyMap<string, readonly string[]>): void {
    for (const [digest, operations] of batches) {
      const value = /^set \S+ ([a-z]+)$/i.exec(operations.join("; "))?.[1];
      if (value !== undefined && !this.#names.has(digest) && this.#isFree(capital(value)))
        this.#names.set(digest, capital(value));
    }
  }

  of(digest: string | null): string {
    if (digest === null) return "nothing";
    return getOrCreate(this.#names, digest, () => LETTERS.find((letter) => this.#isFree(letter)) ?? "another");
  }

  /** Whether the diagram has given this name to a proposal without requests. */
  isEmpty(name: string): boolean {
    return this.#names.get(EMPTY_DIGEST) === name;
  }

  /** The name of the only batch, or `both`. */
  ofAll(digests: readonly (string | null)[]): string {
    return new Set(digests).size > 1 ? "both" : this.of(digests[0] ?? null);
  }

  #isFree(name: string): boolean {
    return ![...this.#names.values()].includes(name);
  }
}
