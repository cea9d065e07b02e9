import { asciiOf, type Word } from "./words.ts";

/** A pattern with more parts than this matches nothing, because no key is that long. */
const PARTS_MAX = 1000;

/**
 * One part of a pattern: `*`, `?`, a set such as `[^a-z]`, or one byte, which `\` can escape.
 * A final `]` can be missing.
 */
const PART = /\*+|\?|\[(\^?)((?:\\.|[^\]]-.|[^\]])*)\]?|\\?(.)/gs;
const PART_OF_CLASS = /\\(.)|(.)-(.)|./gs;

/** Matches keys against a Redis pattern such as `user:*`, in a time proportional to the product of their lengths. */
export function matcher(pattern: Word): (key: Uint8Array | string) => boolean {
  const parts = Array.from(asciiOf(pattern).matchAll(PART), ([part, not, listed, byte]) => {
    if (byte !== undefined) return escaped(byte);
    if (listed !== undefined) return `[${not}${listed.replace(PART_OF_CLASS, rangeText)}]`;
    return part === "?" ? "." : "*";
  });
  if (parts.filter((part) => part !== "*").length > PARTS_MAX) return () => false;
  const [start, ...others] = parts.join("").split("*");
  const end = others.pop();
  // Each `*` takes the shortest match. The lookahead prevents backtracking to longer matches, which would be very slow.
  const middle = others.map((text, i) => `(?=(.*?${text}))\\${i + 1}`).join("");
  const expression = new RegExp(`^${start}${middle}${end === undefined ? "" : `.*${end}`}$`, "s");
  return (key) => expression.test(asciiOf(Buffer.from(key)));
}

function rangeText(part: string, byte = part, from = byte, to = from): string {
  return from === to ? escaped(from) : [escaped(from), escaped(to)].sort().join("-");
}

function escaped(byte: string): string {
  return `\\x${Buffer.from(byte, "latin1").toString("hex")}`;
}
