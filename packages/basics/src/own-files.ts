// bft deletes and overwrites only what it has written itself. It recognises such a file by its beginning.
import { type BigIntStats, lstatSync, readSync } from "node:fs";
import { ClusterError, orNull } from "./errors.ts";
import { openFile } from "./files.ts";

const HEAD_BYTES = 4096;

/**
 * Null if nothing has this name. It follows no link.
 * With `bigint`, Node.js uses a buffer of its own. `realpathSync` reads the usual buffer, and stops resolving links if
 * that last described a socket. The next `require` would then fail in a clone.
 */
export function entryAt(path: string): BigIntStats | null {
  return orNull(() => lstatSync(path, { bigint: true, throwIfNoEntry: false })) ?? null;
}

/** The first bytes of a regular file. Null for a link, a folder, and a file that is missing or can't be read. */
export function headOf(path: string): Buffer | null {
  return orNull(() => {
    if (!entryAt(path)?.isFile()) return null;
    using file = openFile(path);
    const head = Buffer.alloc(HEAD_BYTES);
    return head.subarray(0, readSync(file.fd, head));
  });
}

export function beginsLike(path: string, beginning: RegExp): boolean {
  const head = headOf(path);
  return head !== null && beginning.test(head.toString());
}

/** Unlike `existsSync`, this is also true for a link that leads nowhere. */
export function isPresent(path: string): boolean {
  return entryAt(path) !== null;
}

/** @param otherwise what else helps, such as `choose another folder with --dir` */
export function takenError(path: string, otherwise: string): ClusterError {
  const why = `${path} is in the way: bft needs this name, and doesn't recognise the content as its own`;
  return new ClusterError("file-exists", `${why}; move it, or ${otherwise}`);
}

/** Call this before bft writes a file whose name the user has not chosen. */
export function refuseUnlessOwn(path: string, beginning: RegExp, otherwise: string): void {
  if (isPresent(path) && !beginsLike(path, beginning)) throw takenError(path, otherwise);
}
