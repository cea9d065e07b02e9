import { jsonIn } from "@bft/core";

const PREFIX = "bft-play";

/** What the browser has refused to store. It lasts until the page is closed. */
const unstored = new Map<string, string>();

/** The value that the browser keeps under this key. Any other page might have written it, so check its form. */
export function stored(key: string): unknown {
  try {
    return jsonIn(unstored.get(key) ?? localStorage.getItem(`${PREFIX} ${key}`) ?? "null");
  } catch {
    return null;
  }
}

export function storedList(key: string): readonly unknown[] {
  const value = stored(key);
  return Array.isArray(value) ? value : [];
}

export function store(key: string, value: unknown): void {
  const text = JSON.stringify(value);
  try {
    localStorage.setItem(`${PREFIX} ${key}`, text);
    unstored.delete(key);
  } catch {
    unstored.set(key, text);
  }
}
