import { decodeUtf8 } from "../../../base/wire/text.ts";

/** Bytes that aren't plain text are stored in base64, after this mark. Each value has exactly one text form. */
const MARK = "base64:";

// Node.js and browsers both have these globals.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const btoa: (binary: string) => string;
declare const atob: (base64: string) => string;
const encoder = new TextEncoder();

/** A key is one word of an operation, so it has no spaces and isn't empty. */
const isPlainKey = (text: string) => text !== "" && !text.includes(" ");
/**
 * A plain value has no control characters except tab, CR and LF, because JSON would make most of them six times as
 * long. It also doesn't begin with a byte order mark, because the store refuses that.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: finding control characters is what it is for
const isPlainValue = (text: string) => !/^\ufeff|[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/.test(text);

export const keyText = (bytes: Uint8Array): string => textOf(bytes, isPlainKey);
export const keyBytes = (text: string): Uint8Array => bytesOf(text, isPlainKey);
export const valueText = (bytes: Uint8Array): string => textOf(bytes, isPlainValue);
export const valueBytes = (text: string): Uint8Array => bytesOf(text, isPlainValue);

type IsPlain = (text: string) => boolean;

function textOf(bytes: Uint8Array, isPlain: IsPlain): string {
  const text = decodeUtf8(bytes);
  return text !== null && isPlain(text) && encodedBytes(text, isPlain) === null ? text : MARK + toBase64(bytes);
}

function bytesOf(text: string, isPlain: IsPlain): Uint8Array {
  return encodedBytes(text, isPlain) ?? encoder.encode(text);
}

/** Returns null unless `text` is exactly what `textOf` would write for the decoded bytes. */
function encodedBytes(text: string, isPlain: IsPlain): Uint8Array | null {
  if (!text.startsWith(MARK)) return null;
  const bytes = fromBase64(text.slice(MARK.length));
  return bytes !== null && textOf(bytes, isPlain) === text ? bytes : null;
}

function toBase64(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary);
}

/** `atob` alone would also accept spaces and missing padding. */
function fromBase64(text: string): Uint8Array | null {
  if (text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text)) return null;
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}
