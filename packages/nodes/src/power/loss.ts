// What a power failure does to one file: the file gets the content that it had at its last sync.

/** A change of a file's content. `grow` is a resize that never shortens the file. */
export type Change = Readonly<
  { kind: "write"; at: number | "end"; bytes: Uint8Array } | { kind: "resize" | "grow"; size: number }
>;

/** What a program has done to a file. */
export interface Changes {
  readonly changes: readonly Change[];
  /** So many of the first changes are synced. */
  readonly synced: number;
  /** So many of the first changes have returned. The others were under way at the kill. */
  readonly finished: number;
}

/** The content to which a file goes back. `bytes` counts the written bytes that no sync has covered. */
export type Loss = Readonly<{ content: Buffer; bytes: number }>;

/**
 * Null if the changes don't explain the file's present content. Something unseen has then written to the file, and
 * might have synced it, so the file must stay as it is.
 */
export function lossOf(first: Buffer, { changes, synced, finished }: Changes, present: Buffer): Loss | null {
  const content = contentAfter(first, changes.slice(0, synced));
  for (let count = Math.max(synced, finished); count <= changes.length; count++) {
    const lost = changes.slice(synced, count);
    if (!contentAfter(content, lost).equals(present)) continue;
    return { content, bytes: lost.reduce((bytes, change) => bytes + (change.kind === "write" ? change.bytes.length : 0), 0) };
  }
  return null;
}

/** The most bytes that a file can have had during these changes. */
export function sizeBound(firstSize: number, changes: readonly Change[]): number {
  let size = firstSize;
  let most = firstSize;
  for (const change of changes) {
    if (change.kind === "write") size = Math.max(size, (change.at === "end" ? size : change.at) + change.bytes.length);
    else size = change.kind === "grow" ? Math.max(size, change.size) : change.size;
    most = Math.max(most, size);
  }
  return most;
}

function contentAfter(first: Buffer, changes: readonly Change[]): Buffer {
  let content = Buffer.from(first);
  let size = first.length;
  function resize(next: number): void {
    if (next > content.length) content = Buffer.concat([content], Math.max(next, 2 * content.length));
    if (next < size) content.fill(0, next, size);
    size = next;
  }
  for (const change of changes) {
    if (change.kind !== "write") {
      resize(change.kind === "grow" ? Math.max(size, change.size) : change.size);
      continue;
    }
    const at = change.at === "end" ? size : change.at;
    resize(Math.max(size, at + change.bytes.length));
    content.set(change.bytes, at);
  }
  return content.subarray(0, size);
}
