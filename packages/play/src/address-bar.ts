const RETRY_MS = 1_000;

let retry: ReturnType<typeof setTimeout> | undefined;

/**
 * Puts this text after the page's address, without a new entry in the history. Safari throws after 100 such changes in
 * 30 seconds. The latest change then waits until Safari allows it, unless the reader has gone to another address.
 */
export function replaceAddress(hash: string): void {
  clearTimeout(retry);
  const before = location.hash;
  try {
    history.replaceState(null, "", hash);
  } catch {
    retry = setTimeout(() => location.hash === before && replaceAddress(hash), RETRY_MS);
  }
}
