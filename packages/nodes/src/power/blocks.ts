const BLOCK_BYTES = 4096;
const ZEROS = Buffer.alloc(BLOCK_BYTES);

/**
 * The parts of `wanted` that must be written over `present`, which continues with zeros.
 * Writing only these keeps the holes of a sparse file.
 */
export function* partsToWrite(wanted: Buffer, present: Buffer = Buffer.alloc(0)): Generator<{ at: number; bytes: Buffer }> {
  const differsAt = (at: number) => {
    const block = wanted.subarray(at, at + BLOCK_BYTES);
    const old = at < present.length ? present.subarray(at, at + block.length) : ZEROS.subarray(0, block.length);
    return !block.equals(old);
  };
  for (let at = 0; at < wanted.length; at += BLOCK_BYTES) {
    const first = at;
    while (at < wanted.length && differsAt(at)) at += BLOCK_BYTES;
    if (at > first) yield { at: first, bytes: wanted.subarray(first, at) };
  }
}
