const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** The value of each ASCII character as a hexadecimal digit, or -1. */
const DIGITS = Int8Array.from({ length: 128 }, (_, code) => "0123456789abcdef".indexOf(String.fromCharCode(code).toLowerCase()));

export function toHex(bytes: Uint8Array): string {
  let hex = "";
  for (const byte of bytes) hex += HEX[byte];
  return hex;
}

export function fromHex(hex: string): Uint8Array {
  const bytes = new Uint8Array(hex.length >> 1);
  writeHex(bytes, 0, hex);
  return bytes;
}

export function writeHex(target: Uint8Array, at: number, hex: string): void {
  let valid = hex.length % 2 === 0;
  for (let i = 0; i + 1 < hex.length; i += 2) {
    const high = DIGITS[hex.charCodeAt(i)] ?? -1;
    const low = DIGITS[hex.charCodeAt(i + 1)] ?? -1;
    if (high < 0 || low < 0) valid = false;
    target[at + (i >> 1)] = (high << 4) | low;
  }
  if (!valid) throw new RangeError(`expected hexadecimal digits, got "${hex.slice(0, 80)}"`);
}

/** For fewer bytes, creating two views takes longer than comparing byte by byte. */
const VIEWED_BYTES_MIN = 256;

export function bytesEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  if (a.length >= VIEWED_BYTES_MIN) return wordsEqual(a, b);
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Compares four bytes at a time. The last word can overlap the word before it. */
function wordsEqual(a: Uint8Array, b: Uint8Array): boolean {
  const first = new DataView(a.buffer, a.byteOffset, a.length);
  const second = new DataView(b.buffer, b.byteOffset, b.length);
  const last = a.length - 4;
  for (let at = 0; at < last; at += 4) if (first.getInt32(at, true) !== second.getInt32(at, true)) return false;
  return first.getInt32(last, true) === second.getInt32(last, true);
}

const SLAB_BYTES = 4096;
const PIECE_BYTES_MAX = 512;

let slab = new Uint8Array(SLAB_BYTES);
let used = 0;

/** Returns an array of zeros. Small arrays share a buffer, because allocating is slow. */
export function newBytes(length: number): Uint8Array {
  if (length > PIECE_BYTES_MAX) return new Uint8Array(length);
  if (used + length > SLAB_BYTES) {
    slab = new Uint8Array(SLAB_BYTES);
    used = 0;
  }
  used += length;
  return new Uint8Array(slab.buffer, used - length, length);
}

export function copyBytes(bytes: Uint8Array): Uint8Array {
  // This constructor doesn't fill the array with zeros first.
  if (bytes.length > PIECE_BYTES_MAX) return new Uint8Array(bytes);
  const copy = newBytes(bytes.length);
  copy.set(bytes);
  return copy;
}

/** Copies `bytes` only if they would keep a larger buffer in memory. Nobody may change `bytes` afterwards. */
export function compactBytes(bytes: Uint8Array): Uint8Array {
  const fillsBuffer = bytes.length > PIECE_BYTES_MAX && bytes.length === bytes.buffer.byteLength;
  return fillsBuffer ? bytes : copyBytes(bytes);
}
