import { type Service, succeeded } from "../../service.ts";
import type { Store } from "../../store/store.ts";
import { expireAt, isDeadline } from "./deadlines.ts";
import { type Operation, wrongUse } from "./operation.ts";

/**
 * Redis's WATCH must notice every write, also one that restores the old value. So `watch-keys` gives each key a mark
 * with a stamp, every write to the key deletes that mark, and a `multi` expects the stamp in its `if`.
 * Watchers of one key share the mark. The mark has a deadline, because a watcher can vanish.
 * Like a deadline's entry, a mark has a name with spaces, which no operation can write or list.
 */
const MARK = " ~ ";
/** A mark's name must leave room for a deadline. Longer keys share a mark if they begin alike. */
const NAME_LENGTH_MAX = 230;
const USAGE = "watch-keys <stamp> <deadline> <keys>";

/** The entry whose value is the stamp, as long as nobody writes `key`. */
export function markOf(key: string): string {
  return MARK + (key.length > NAME_LENGTH_MAX ? key.slice(0, NAME_LENGTH_MAX).toWellFormed() : key);
}

/** The key of a mark, or a prefix of the keys that share it. Null if `entry` is no mark. */
export function markedBy(entry: string): Readonly<{ key: string } | { prefix: string }> | null {
  if (!entry.startsWith(MARK)) return null;
  const name = entry.slice(MARK.length);
  return name.length < NAME_LENGTH_MAX ? { key: name } : { prefix: name.slice(0, -1) };
}

/** Returns the stamp of each key, as a JSON array. A key that has a mark keeps its stamp. */
export const WATCH: Operation = {
  usage: USAGE,
  run(store, rest) {
    const [stamp = "", until = "", ...keys] = rest.split(" ");
    if (!/^[\w-]{1,32}$/.test(stamp) || !isDeadline(until) || keys.length === 0 || keys.includes(""))
      return wrongUse(USAGE, rest);
    const stamps = keys.map(markOf).map((mark) => {
      const kept = store.get(mark) ?? stamp;
      store.put(mark, kept);
      expireAt(store, mark, until);
      return kept;
    });
    return succeeded(JSON.stringify(stamps));
  },
};

/**
 * Makes each write delete the mark of its key. Apply this outside of `metered`: the look for a mark must cost no steps,
 * or requests in stored logs would run out of steps at another point.
 */
export function withWatches(service: Service): Service {
  return { ...service, execute: (store, operation, context) => service.execute(new WatchedStore(store), operation, context) };
}

class WatchedStore implements Store {
  readonly #inner: Store;

  constructor(inner: Store) {
    this.#inner = inner;
  }

  get(entry: string) {
    return this.#inner.get(entry);
  }

  scan(from: string, to: string | null, limit: number) {
    return this.#inner.scan(from, to, limit);
  }

  put(entry: string, value: string): void {
    this.#inner.put(entry, value);
    this.#unmark(entry);
  }

  delete(entry: string): boolean {
    const wasThere = this.#inner.delete(entry);
    if (wasThere) this.#unmark(entry);
    return wasThere;
  }

  /** A change of the key's deadline, which is the entry " <key>", counts as a write too. */
  #unmark(entry: string): void {
    const key = entry.startsWith(" ") ? entry.slice(1) : entry;
    if (key.includes(" ")) return;
    const mark = markOf(key);
    if (this.#inner.get(mark) !== undefined) expireAt(this.#inner, mark, "0");
  }
}
