import type { Digest } from "../../base/ids.ts";
import { isWireText } from "../../base/wire/text.ts";
import { type Hash, rootDigest } from "./merkle.ts";
import { type Entry, type Snapshot, sizeOf, trieDelete, trieGet, triePut, trieScan } from "./trie.ts";

/** The replicated state, as services see it. Keys are ordered by UTF-16 code units, as with JavaScript's `<`. */
export interface Store {
  get(key: string): string | undefined;
  /** @throws StoreError if the key or value is too long, or is not valid text (`isWireText`) */
  put(key: string, value: string): void;
  delete(key: string): boolean;
  /** Returns at most `limit` entries with `from <= key < to`, sorted by key. Null means no upper bound. */
  scan(from: string, to: string | null, limit: number): readonly Entry[];
}

/** A service has misused the store. The message is the same on every replica, so it can be a result. */
export class StoreError extends Error {
  override readonly name = "StoreError";
}

/** Limits for services, in UTF-16 code units. */
export const KEY_LENGTH_MAX = 250;
export const VALUE_LENGTH_MAX = 65_536;

/** A store for unordered reads. `onRead` gets null for a scan. */
export class ReadOnlyStore implements Store {
  readonly #inner: Store;
  readonly #onRead: (key: string | null) => void;

  constructor(inner: Store, onRead: (key: string | null) => void = () => undefined) {
    this.#inner = inner;
    this.#onRead = onRead;
  }

  get(key: string): string | undefined {
    this.#onRead(key);
    return this.#inner.get(key);
  }

  put(): never {
    throw new StoreError("a read-only request cannot write; submit it as an ordinary request");
  }

  delete(): never {
    return this.put();
  }

  scan(from: string, to: string | null, limit: number): readonly Entry[] {
    this.#onRead(null);
    return this.#inner.scan(from, to, limit);
  }
}

export class PrefixStore implements Store {
  readonly #inner: Store;
  readonly #prefix: string;
  readonly #valueLengthMax: number;

  constructor(inner: Store, prefix: string, valueLengthMax = VALUE_LENGTH_MAX) {
    this.#inner = inner;
    this.#prefix = prefix;
    this.#valueLengthMax = valueLengthMax;
  }

  get(key: string): string | undefined {
    return this.#inner.get(this.#prefix + key);
  }

  put(key: string, value: string): void {
    if (key.length > KEY_LENGTH_MAX)
      throw new StoreError(`a key can have at most ${KEY_LENGTH_MAX} characters, but this one has ${key.length}`);
    if (value.length > this.#valueLengthMax)
      throw new StoreError(`a value can have at most ${this.#valueLengthMax} characters, but this one has ${value.length}`);
    this.#inner.put(this.#prefix + key, value);
  }

  delete(key: string): boolean {
    return this.#inner.delete(this.#prefix + key);
  }

  scan(from: string, to: string | null, limit: number): readonly Entry[] {
    const prefix = this.#prefix;
    const afterPrefix = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
    const entries = this.#inner.scan(prefix + from, to === null ? afterPrefix : prefix + to, limit);
    return entries.map(([key, value]) => [key.slice(prefix.length), value]);
  }
}

/** A store with one digest for all of its contents. Only changed parts are hashed again. */
export class MerkleStore implements Store {
  #root: Snapshot;
  /**
   * Nodes with this owner are changed in place (trie.ts).
   * Each snapshot replaces the owner, which freezes the existing nodes.
   */
  #owner = {};
  /** The undo log of `attempt`. Null outside of `attempt`. */
  #before: { readonly key: string; readonly value: string | undefined }[] | null = null;

  constructor(root: Snapshot = null) {
    this.#root = root;
  }

  get size(): number {
    return sizeOf(this.#root);
  }

  get(key: string): string | undefined {
    return trieGet(this.#root, key);
  }

  put(key: string, value: string): void {
    if (!isWireText(key) || !isWireText(value))
      throw new StoreError("keys and values must be well-formed Unicode text that does not begin with a byte order mark");
    this.#before?.push({ key, value: this.get(key) });
    this.#root = triePut(this.#root, key, value, this.#owner);
  }

  delete(key: string): boolean {
    const value = this.get(key);
    if (value === undefined) return false;
    this.#before?.push({ key, value });
    this.#root = trieDelete(this.#root, key);
    return true;
  }

  /** Undoes the changes of `work` if it throws, or if `keeps` is false for its result. Attempts can be nested. */
  attempt<Result>(work: () => Result, keeps: (result: Result) => boolean): Result {
    const outer = this.#before;
    const changes = outer ?? [];
    const first = changes.length;
    this.#before = changes;
    let isKept = false;
    try {
      const result = work();
      isKept = keeps(result);
      return result;
    } finally {
      this.#before = null;
      if (!isKept)
        for (const { key, value } of changes.splice(first).reverse())
          if (value === undefined) this.delete(key);
          else this.put(key, value);
      this.#before = outer;
    }
  }

  scan(from: string, to: string | null, limit: number): readonly Entry[] {
    return trieScan(this.#root, from, to, limit);
  }

  digest(hash: Hash): Digest {
    return rootDigest(this.#root, hash);
  }

  snapshot(): Snapshot {
    this.#owner = {};
    return this.#root;
  }

  restore(snapshot: Snapshot): void {
    this.#root = snapshot;
  }
}
